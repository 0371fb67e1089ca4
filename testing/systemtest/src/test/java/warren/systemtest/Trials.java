// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.lab.Resources;
import warren.systemtest.explore.ScriptedCluster;

/// Runs the trials of [RecoveryBenchmark] that share a cluster. The cluster is built for the first
/// selected trial, and again after a trial has failed and may have left its fault behind.
public final class Trials<C extends AutoCloseable> implements AutoCloseable {
    private final RecoveryTable table;
    private final Supplier<C> create;
    private final Consumer<C> start;
    private final List<CompletableFuture<Void>> pending = new ArrayList<>();
    private @Nullable C cluster;

    public Trials(RecoveryTable table, Supplier<C> create, Consumer<C> start) {
        this.table = table;
        this.create = create;
        this.start = start;
    }

    public static Trials<ScriptedCluster> scripted(RecoveryTable table, String steps) {
        return new Trials<>(
                table,
                ScriptedCluster::new,
                it -> {
                    it.perform(steps);
                    it.settle();
                });
    }

    /// Runs a trial that adds these promises to the table, if any of them is selected.
    public void run(Consumer<C> trial, Promise... promises) {
        if (Stream.of(promises).noneMatch(table::selects)) {
            return;
        }
        try {
            C current = cluster;
            if (current == null) {
                current = create.get();
                cluster = current;
                start.accept(current);
            }
            trial.accept(current);
        } catch (RuntimeException e) {
            table.reportFailure(List.of(promises), e);
            close();
        }
    }

    /// Runs a trial that returns the seconds for one promise.
    public void measure(Promise promise, ToDoubleFunction<C> trial) {
        run(it -> table.add(promise, trial.applyAsDouble(it)), promise);
    }

    /// Lets a trial wait for a slow timer while the next trials run.
    public void inBackground(Promise promise, DoubleSupplier seconds) {
        if (table.selects(promise)) {
            pending.add(
                    CompletableFuture.runAsync(
                            () -> observe(promise, seconds), Thread::startVirtualThread));
        }
    }

    /// Takes a measurement that changes nothing, so that its trial can continue if it fails.
    public void observe(Promise promise, DoubleSupplier seconds) {
        try {
            if (table.selects(promise)) {
                table.add(promise, seconds.getAsDouble());
            }
        } catch (RuntimeException e) {
            table.reportFailure(List.of(promise), e);
        }
    }

    /// Waits for the measurements in the background, and removes the cluster.
    @Override
    public void close() {
        pending.forEach(CompletableFuture::join);
        pending.clear();
        if (cluster != null) {
            Resources.closeAll(List.of(cluster));
            cluster = null;
        }
    }
}
