using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Takes back a generation that a restored server has lost. Source: docs/protocol/generations.md#after-a-restore.</summary>
/// <remarks>
/// The generation's object first exists without a name, and a device uploads into it while everybody else still uses the old one.
/// When the copied items are complete, <see cref="GenerationSteps.AdoptAsync"/> switches the name, with <see cref="CompleteAsync"/> as its first stage.
/// </remarks>
internal sealed class ReturningGenerations(IGenerationHost host)
{
    private readonly GenerationStore _store = new(host.Journal);
    private readonly FormerGenerations _former = new(host.Journal);

    /// <summary>Describes a name's generation, for a device to keep.</summary>
    /// <param name="journal">The server's store.</param>
    /// <param name="name">The collection.</param>
    /// <param name="state">The name's state.</param>
    /// <param name="now">The present time.</param>
    /// <param name="mayLackWrites">True if devices have missed a recovery. The record then lets the server ask them even after a second restore.</param>
    public static GenerationHistory RecordOf(IJournal journal, string name, NameGeneration state, DateTimeOffset now, bool mayLackWrites)
    {
        var (former, writers) = (new FormerGenerations(journal), new GenerationStore(journal).WritersOf(name));
        var numbers = former.NumbersOf(name).Union(writers.Keys).Where(number => number >= state.Origin && number < state.Number).OrderDescending();
        long askedFrom = mayLackWrites ? former.SettledOf(name) : state.Number;
        var forgotten = numbers.Select(number => new ForgottenGeneration(number, writers.GetValueOrDefault(number) ?? [])
        {
            Landmarks = (number >= askedFrom ? former.LandmarksOf(name, number) : null) ?? Position.Empty,
        });
        return GenerationHistory.Of(state, Math.Max(now.ToUnixTimeMilliseconds(), state.Number), former.GapOf(name)?.Generation ?? 0, forgotten);
    }

    /// <summary>Creates the objects of a returning generation, and returns them.</summary>
    public async Task<ServedCollection> BeginAsync(string name, GenerationHistory record)
    {
        var payloads = host.PayloadsOf(name, record.State.Origin, record.State.Number);
        // The generation's record is stored before its objects are created, because a deletion finds them by that record.
        await host.WithStoreAsync(() =>
        {
            _former.SetReturnTime(name, record.State.Number, host.Time.GetUtcNow().ToUnixTimeMilliseconds());
            _former.AddReturning(name, record);
        }).ConfigureAwait(false);
        await host.CreateAsync(name, payloads).ConfigureAwait(false);
        return new(record.State, GenerationSteps.IdOf(payloads[^1]), GenerationSteps.IdOf(payloads[0]));
    }

    /// <summary>Freezes the old object, and moves its late writes and its files to the returning one. Returns the name's next state.</summary>
    public async Task<NameGeneration> CompleteAsync(NameGeneration state, PendingStep step, GenerationHistory record)
    {
        var (name, formerId) = (step.Name, step.Obsolete[0]);
        var next = new ObjectHandle(host.Objects, GenerationSteps.IdOf(host.PayloadsOf(name, state.Origin, step.CopyTo)[^1]));
        await host.WithStoreAsync(() => StoreRecord(name, state, record)).ConfigureAwait(false);
        if (!host.Journal.Contains(formerId, formerId))
        {
            await host.WithStoreAsync(() => FrozenObjects.Add(host.Journal, formerId)).ConfigureAwait(false);
            return record.State;
        }

        await new ObjectHandle(host.Objects, formerId).SendAsync<ObjectProtocol.Status>(ObjectProtocol.Freeze.Instance).ConfigureAwait(false);
        LateWrites late = null!;
        await host.WithStoreAsync(() =>
        {
            late = LateWrites.Of(host.Journal, new(formerId, state.Number, _former.ReturnTimeOf(name, state.Number)), next.Id, record, host.Identity);
            _store.AddWriters(name, [new(state.Number, late.Writers)]);
            _store.AddSqlNonces(name, late.SqlNonces);
            if (late.Rejected.Count > 0) host.ReportLateWrites(name, late.Rejected);
            ReportRefusedWrites(name, formerId, state.Number, record);
        }).ConfigureAwait(false);
        foreach (var batch in late.Batches) await next.SendAsync<ObjectProtocol.Applied>(new ObjectProtocol.Take(batch)).ConfigureAwait(false);
        await host.PrepareFilesAsync(formerId, next.Id).ConfigureAwait(false);
        return record.State;
    }

    // The restored server can have refused a write that it had saved before the restore, if the device lacked the receipt.
    // The returning generation's items can include such a write, so the report lists it.
    private void ReportRefusedWrites(string name, ContentHash formerId, long generation, GenerationHistory record)
    {
        var refusals = new RefusalStore(host.Journal, formerId);
        var writers = record.Forgotten.Where(each => each.Number == generation).SelectMany(each => each.Writers);
        foreach (var (author, last) in writers)
        {
            if (last.Entries.All(entry => host.Journal.Contains(formerId, entry))) continue;
            // The forgetting froze the old object, so only the restored server can have refused a write after it.
            var refused = refusals.RefusedAfter(author, record.State.Number);
            if (refused.Count > 0) host.ReportRefusedWrites(name, formerId, author, refused);
        }
    }

    private void StoreRecord(string name, NameGeneration state, GenerationHistory record)
    {
        var lost = record.Forgotten.Where(generation => generation.Number >= state.Number).ToList();
        _store.AddWriters(name, lost);
        foreach (var generation in lost) _former.PutLandmarks(name, generation.Number, generation.Landmarks);
        if (record.CompleteFrom > state.Number) _former.SetGap(name, record.CompleteFrom, record.Time);
        var oldestAsked = lost.TakeWhile(generation => generation.Landmarks.Count > 0).LastOrDefault();
        _former.SetSettled(GenerationStore.HashOf(name), oldestAsked?.Number ?? record.State.Number);
    }
}
