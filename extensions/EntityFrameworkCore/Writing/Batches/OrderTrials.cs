using System.Runtime.ExceptionServices;
using Hhs.Login;

namespace Hhs.EntityFrameworkCore;

/// <summary>One order in which a transaction is tried. Its refusal is not stored, because the next order may work.</summary>
/// <param name="Parts">The parts from <see cref="DeviceOrder"/>, or null for the order of <see cref="WriteOrder"/>.</param>
internal sealed record OrderTrial(List<List<DeviceWrite>>? Parts)
{
    /// <summary>The keys of the rows that were saved before the trial ended.</summary>
    public HashSet<string> SavedKeys { get; } = [];
}

/// <summary>Tries a transaction in the model's order, and then in its device's order, until one of them is saved.</summary>
/// <remarks>The model's order comes first, because it also saves rows that the device has written in an order that the tables forbid.</remarks>
internal sealed class OrderTrials(WriteBatch batch)
{
    /// <summary>The transaction whose result or exception counts.</summary>
    public WriteTransaction Deciding { get; private set; } = new(batch);

    /// <summary>Returns null if the tables have the batch, or else the stored refusal. It throws if the write must wait.</summary>
    public async Task<ItemRefusal?> RunAsync()
    {
        if (batch.Steps.Count < 2) return await Deciding.RunAsync().ConfigureAwait(false);
        List<Failure> failures = [];
        foreach (var parts in DeviceOrder.PartsOf(batch).Prepend(null))
        {
            if (await TryAsync(new(parts)).ConfigureAwait(false) is not { } failure) return null;
            failures.Add(failure);
        }

        // The order that has come furthest has most likely met the real cause. But the first one may still work after its error has passed.
        var deciding = failures[0].Error is null ? failures.MaxBy(failure => failure.Progress)! : failures[0];
        Deciding = deciding.Transaction;
        deciding.Error?.Throw();
        return await Deciding.RefuseAsync(deciding.Refusal!.Value).ConfigureAwait(false);
    }

    // Returns null if the batch is saved.
    private async Task<Failure?> TryAsync(OrderTrial trial)
    {
        Deciding = new(batch with { Trial = trial });
        try
        {
            return await Deciding.RunAsync().ConfigureAwait(false) is { } refusal ? new(Deciding, trial.SavedKeys.Count, refusal, null) : null;
        }
        // A rule can throw because it expects a row that another order saves earlier.
        catch (Exception error) when (!Deciding.IsOutage && DatabaseErrors.Classify(error, WriteStage.Writing).Kind == FailureKind.Unknown)
        {
            return new(Deciding, trial.SavedKeys.Count, null, ExceptionDispatchInfo.Capture(error));
        }
    }

    private sealed record Failure(WriteTransaction Transaction, int Progress, ItemRefusal? Refusal, ExceptionDispatchInfo? Error);
}
