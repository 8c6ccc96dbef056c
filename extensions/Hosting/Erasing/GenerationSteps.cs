using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Creates and deletes the collections of an app's server, and forgets their history. Source: docs/protocol/generations.md.</summary>
/// <remarks>
/// <para>
/// A call first stores its intent as the name's <see cref="PendingStep"/>. Forgetting then freezes the object, copies its items into the next
/// generation, and cleans up. Deleting only cleans up, which moves or removes the name, and drops the obsolete objects.
/// After a restore, a generation that a device has brought back takes the place of the copy: see <see cref="ReturningGenerations"/>.
/// </para>
/// <para>
/// Threading: calls for one name run one at a time. Other instances may run the same step at once, and each stage ends with a compare-and-swap.
/// A slow instance cannot bring data back, because a dropped object's id stays frozen.
/// </para>
/// <para>Invariant: no caller gets a name's object while a step is pending. So nobody writes to a copy while the former object can still be read.</para>
/// </remarks>
internal sealed class GenerationSteps(IGenerationHost host)
{
    private readonly GenerationStore _store = new(host.Journal);
    private readonly FormerGenerations _former = new(host.Journal);
    private readonly GenerationIds _ids = new(host);
    private readonly LocalNames _names = new(host.Journal);
    private readonly Dictionary<string, Task> _lastCalls = new(StringComparer.Ordinal);

    public ReturningGenerations Returning { get; } = new(host);

    /// <summary>Finishes a name's pending step, and returns its objects.</summary>
    public Task<ServedCollection> FindAsync(string name) => InOrderAsync(name, () => FinishAsync(name));

    /// <summary>Finds many collections in two calls of the store. It leaves out those that are missing, or need <see cref="FindAsync"/>.</summary>
    public Dictionary<string, ServedCollection> FindSettled(IEnumerable<string> names)
    {
        var ids = _names.FindAll(names);   // The names come first, as in FinishAsync.
        var settled = new Dictionary<string, ServedCollection>(StringComparer.Ordinal);
        foreach (var (name, state) in _store.Read(ids.Keys).Where(one => one.Value.Pending is null))
        {
            var (own, permissions) = _ids.Of(name, state);
            if (ids[name] == own) settled[name] = new(state, own, permissions);
        }
        return settled;
    }

    /// <summary>Like <see cref="FindAsync"/>, but creates a missing collection. A deleted name begins again only with <c>mayReuse</c>.</summary>
    public Task<ServedCollection> OpenAsync(string name, bool mayReuse) => InOrderAsync(name, async () =>
    {
        while (true)
        {
            var found = await FinishAsync(name).ConfigureAwait(false);
            var state = found.Generation;
            if (found.Id is not null || (state.IsDeleted && !mayReuse)) return found;
            if (!state.IsDeleted) await RunStageAsync(name, state, () => CreateAsync(name, state)).ConfigureAwait(false);
            else if (await TryReplaceAsync(name, state, state with { IsDeleted = false }).ConfigureAwait(false)) host.OnChanged(name, []);
        }
    });

    /// <summary>Deletes a collection. It also marks an unknown name as deleted, because devices may have a collection that a restored server lacks.</summary>
    public Task DeleteAsync(string name) => InOrderAsync(name, () => DeleteAsync(name, original: null));

    /// <summary>Repeats a deletion that a restored server has lost, unless the name was deleted since. Writes after that deletion are reported.</summary>
    /// <param name="name">The collection.</param>
    /// <param name="number">The generation that the deletion started.</param>
    public Task RepeatDeletionAsync(string name, long number) => InOrderAsync(name, async () =>
    {
        List<ListedWrite> late = [];
        await host.WithStoreAsync(() =>
        {
            _former.SetSettled(GenerationStore.HashOf(name), number);
            if (_store.Read(name).Origin < number && _names.TryFind(name, out var id)) late = LateWrites.MadeAfter(host.Journal, id, number);
        }).ConfigureAwait(false);
        var found = await DeleteAsync(name, number).ConfigureAwait(false);
        if (late.Count > 0) await host.WithStoreAsync(() => host.ReportLateWrites(name, late)).ConfigureAwait(false);
        return found;
    });

    /// <summary>Repeats the deletion of a name that the store does not have. The name's first use finishes it.</summary>
    /// <remarks>The step stays pending, because a device that has missed the deletion may be creating the collection at this moment.</remarks>
    public Task RepeatDeletionAsync(ContentHash nameHash, long number) => host.WithStoreAsync(() =>
    {
        _former.SetSettled(nameHash, number);
        for (var state = _store.Read(nameHash); state.Origin < number; state = _store.Read(nameHash))
        {
            long next = number > state.Number ? number : NextNumber(state);
            var step = new PendingStep(state.Pending?.Name ?? "", CopyTo: 0, state.Pending?.Obsolete ?? []);
            _store.TryReplace(nameHash, state, new() { Number = next, Origin = next, IsDeleted = true, Pending = step });
        }
    });

    /// <summary>Makes a returning generation the name's own, unless the name has moved past it. Its copied items must have arrived.</summary>
    public Task AdoptAsync(string name, GenerationHistory record) => InOrderAsync(name, async () =>
    {
        while (true)
        {
            var found = await FinishAsync(name).ConfigureAwait(false);
            var state = found.Generation;
            if (state.Number >= record.State.Number || state.Origin != record.State.Origin) return found;
            // After two restores, the returning generation may not descend from the server's. The server then forgets the history under a number
            // above both. Devices move to that generation, and list the writes that it lacks for the report.
            long next = record.DescendsFrom(state.Number) || found.Id is null ? record.State.Number : Math.Max(NextNumber(state), record.State.Number + 1);
            await TryReplaceAsync(name, state, state with { Pending = new(name, next, [found.Id ?? _ids.Of(name, state).Data]) }).ConfigureAwait(false);
        }
    });

    /// <summary>Replaces a collection by a copy of its present items. It does nothing if the collection does not exist.</summary>
    /// <exception cref="HhsException">The collection cannot be copied.</exception>
    public Task ForgetAsync(string name) => InOrderAsync(name, async () =>
    {
        for (bool isNoted = false; ;)
        {
            var found = await FinishAsync(name).ConfigureAwait(false);
            if (isNoted || found.Id is not { } id) return found;
            var state = found.Generation;
            await RunStageAsync(name, state, () => RequireCopyableAsync(name, id, found.Permissions)).ConfigureAwait(false);
            isNoted = await TryReplaceAsync(name, state, state with { Pending = new(name, NextNumber(state), [id]) }).ConfigureAwait(false);
        }
    });

    /// <summary>Returns the id that a name's object has in a generation, whether it exists or not.</summary>
    public ContentHash IdOf(string name, NameGeneration generation) => IdOf(host.PayloadsOf(name, generation.Origin, generation.Number)[^1]);

    /// <summary>Returns the id of the object that a payload creates.</summary>
    public static ContentHash IdOf(Literal.Map create) => TypeRegistry.BuiltIn.CreateEntry(create, null).Hash;

    // A deletion takes over a pending step instead of finishing it, so a copy that keeps failing cannot prevent it.
    private async Task<ServedCollection> DeleteAsync(string name, long? original)
    {
        for (var state = _store.Read(name); !(state.Origin >= original); state = _store.Read(name))
        {
            long next = original > Math.Max(state.Number, state.Pending?.CopyTo ?? 0) ? original.Value : NextNumber(state);
            var deleted = new NameGeneration { Number = next, Origin = next, IsDeleted = true, Pending = new(name, CopyTo: 0, AllObjectsOf(name, state)) };
            if (await TryReplaceAsync(name, state, deleted, before: () => NoteHeads(name, state)).ConfigureAwait(false)) break;
        }
        return await FinishAsync(name).ConfigureAwait(false);
    }

    // Stores the landmarks by which devices later tell which entries the server had. A deletion must not depend on reading the log,
    // so it uses only the heads.
    private void NoteHeads(string name, NameGeneration state)
    {
        if (!_names.TryFind(name, out var id) || !host.Journal.TryGetSummary(id, out var summary) || summary.Frontier is not { } heads) return;
        _former.PutLandmarks(name, state.Number, Position.Of([.. heads.Take(Landmarks.HeadsMax)]));
    }

    private async Task<ServedCollection> FinishAsync(string name)
    {
        while (true)
        {
            // Read the name first. A step changes the state before the name, so the name is then never newer than the state.
            ContentHash? id = _names.TryFind(name, out var named) ? named : null;
            var state = _store.Read(name);
            if (state.Pending is { Name: "" })
            {
                await TryReplaceAsync(name, state, state with { Pending = new(name, CopyTo: 0, AllObjectsOf(name, new())) }).ConfigureAwait(false);
                continue;
            }
            if (state.Pending is { } step)
            {
                await RunStageAsync(name, state, () => step.CopyTo > 0 ? FillAsync(state, step) : CleanUpAsync(state, step)).ConfigureAwait(false);
                continue;
            }
            if (id is null && (state.Number == 0 || state.IsDeleted)) return new(state, null, null);
            var (own, permissions) = _ids.Of(name, state);
            if (id == own) return new(state, id, permissions);

            // The name does not lead to the object of its generation. A slow instance may have changed it for a step that was finished long ago.
            ContentHash? right = host.Journal.Contains(own, own) ? own : null;
            bool isOutdated = id is null ? right is not null : FrozenObjects.Contains(host.Journal, named);
            if (!isOutdated) return new(state, id, null);
            await SetNameAsync(name, right).ConfigureAwait(false);
        }
    }

    private async Task RunStageAsync(string name, NameGeneration state, Func<Task> stage)
    {
        try
        {
            await stage().ConfigureAwait(false);
        }
        catch (HhsException) when (!_store.Holds(GenerationStore.HashOf(name), state))
        {
            // Another instance is ahead, and has frozen or dropped an object of this stage. The caller goes on from the new state.
        }
    }

    private async Task CreateAsync(string name, NameGeneration state)
    {
        await host.CreateAsync(name, host.PayloadsOf(name, state.Origin, state.Number)).ConfigureAwait(false);
        await SetNameAsync(name, _ids.Of(name, state).Data).ConfigureAwait(false);
    }

    private async Task RequireCopyableAsync(string name, ContentHash id, ContentHash? permissions)
    {
        if (permissions is null) throw HhsException.Invalid($"'{name}' was made without permissions, so it cannot forget: copy its items to a new name");
        if (permissions == id) throw HhsException.Invalid($"'{name}' is a space, which cannot forget its history: delete it instead");
        await host.WithStoreAsync(() => FindDamage(id)).ConfigureAwait(false);
        RequireUndamaged(name, await HandleOf(id).StatusAsync().ConfigureAwait(false));
    }

    // The store notices damage only when it reads a record. That must happen before the freeze, while devices can still send the entries again.
    private void FindDamage(ContentHash id)
    {
        try
        {
            foreach (var entry in host.Journal.ReadIndex(id).ToList()) host.Journal.TryReadPayload(id, entry.Header.Hash, out _);
        }
        catch (JournalException failure) when (failure.Fault == JournalFault.DamagedRecord)
        {
            // The record is in quarantine now, which the object's status shows.
        }
    }

    // A damaged log shows an earlier state. Its copy would lose writes, and bring removed items back.
    private static void RequireUndamaged(string name, ObjectProtocol.Status status)
    {
        if (status.MissingEntries == 0) return;
        throw new HhsException(new(RejectCode.Declined, $"'{name}' has damaged entries, which forgetting would lose: see docs/server/erasing.md"));
    }

    private async Task FillAsync(NameGeneration state, PendingStep step)
    {
        var returning = _former.ReturningOf(step.Name).Find(record => record.State.Number == step.CopyTo);
        var filled = returning is null
            ? await CopyAsync(state, step).ConfigureAwait(false)
            : await Returning.CompleteAsync(state, step, returning).ConfigureAwait(false);
        await TryReplaceAsync(step.Name, state, filled with { Pending = step with { CopyTo = 0 } }).ConfigureAwait(false);
    }

    private async Task<NameGeneration> CopyAsync(NameGeneration state, PendingStep step)
    {
        var payloads = host.PayloadsOf(step.Name, state.Origin, step.CopyTo);
        var (former, next) = (HandleOf(step.Obsolete[0]), HandleOf(IdOf(payloads[^1])));
        var frozen = await former.SendAsync<ObjectProtocol.Status>(ObjectProtocol.Freeze.Instance).ConfigureAwait(false);
        RequireUndamaged(step.Name, frozen);
        CollectionCopy copy = null!;
        await host.WithStoreAsync(() =>
        {
            copy = CollectionCopy.Of(host.Journal, former.Id, frozen.Frontier, payloads[^1], host.Identity);
            _store.PutLastEntries(step.Name, state.Number, copy.LastEntries);
            _store.PutLastTimes(step.Name, state.Number, copy.LastTimes);
            _store.AddSqlNonces(step.Name, copy.SqlNonces);
            _former.PutLandmarks(step.Name, state.Number, copy.Landmarks);
        }).ConfigureAwait(false);

        await host.CreateAsync(step.Name, payloads).ConfigureAwait(false);
        foreach (var batch in copy.Batches) await next.SendAsync<ObjectProtocol.Applied>(new ObjectProtocol.Take(batch)).ConfigureAwait(false);
        await host.PrepareFilesAsync(former.Id, next.Id).ConfigureAwait(false);
        return state with
        {
            Number = step.CopyTo,
            PreviousEnd = await former.AskAsync<string>(new FeedMessages.GetEnd()).ConfigureAwait(false),
            CopyEnd = await next.AskAsync<string>(new FeedMessages.GetEnd()).ConfigureAwait(false),
        };
    }

    private async Task CleanUpAsync(NameGeneration state, PendingStep step)
    {
        var done = state with { Pending = null };
        ContentHash? copy = null;
        if (state.IsDeleted) done = done with { PreviousEnd = await FreezeForDeletionAsync(step.Obsolete).ConfigureAwait(false) };
        else copy = IdOf(host.PayloadsOf(step.Name, state.Origin, state.Number)[^1]);

        await SetNameAsync(step.Name, copy).ConfigureAwait(false);
        await host.MoveRightsAsync(step.Name, step.Obsolete, copy).ConfigureAwait(false);
        await DropOvertakenAsync(step.Name, state).ConfigureAwait(false);
        foreach (var id in step.Obsolete) await host.DropAsync(id).ConfigureAwait(false);
        await host.WithStoreAsync(() =>
        {
            _store.DeleteLastEntriesBefore(step.Name, state.Origin);
            if (state.IsDeleted) _store.DeleteSqlNonces(step.Name);
            DecisionList.Add(new(host.Journal), Decision.Of(step.Name, state), host.Time.GetUtcNow());
        }).ConfigureAwait(false);
        await TryReplaceAsync(step.Name, state, done).ConfigureAwait(false);
        if (host.Journal.Sqlite is { } store) await host.WithStoreAsync(store.EraseDeleted).ConfigureAwait(false);
        host.OnChanged(step.Name, step.Obsolete);
    }

    // Drops the generations that devices have begun to bring back, and that are now too old.
    private async Task DropOvertakenAsync(string name, NameGeneration state)
    {
        foreach (var returning in _former.ReturningOf(name).Select(record => record.State).Where(returning => returning.Number <= state.Number))
        {
            if (returning.Number < state.Number)
            {
                var id = _ids.Of(name, returning).Data;
                await FreezeForDeletionAsync([id]).ConfigureAwait(false);
                await host.DropAsync(id).ConfigureAwait(false);
            }
            await host.WithStoreAsync(() => _former.DeleteReturning(name, returning.Number)).ConfigureAwait(false);
        }
    }

    // Returns the feed's cursor at the end of the first object, or an empty text if that object is gone.
    private async Task<string> FreezeForDeletionAsync(IReadOnlyList<ContentHash> objects)
    {
        string end = "";
        foreach (var id in objects)
        {
            // A missing object is marked too, because another instance may be about to create it.
            if (!host.Journal.Contains(id, id)) await host.WithStoreAsync(() => FrozenObjects.Add(host.Journal, id)).ConfigureAwait(false);
            try
            {
                await HandleOf(id).SendAsync<ObjectProtocol.Status>(ObjectProtocol.Freeze.Instance).ConfigureAwait(false);
                await host.PrepareFilesAsync(id, copy: null).ConfigureAwait(false);
                if (id == objects[0]) end = await HandleOf(id).AskAsync<string>(new FeedMessages.GetEnd()).ConfigureAwait(false);
            }
            catch (HhsException refused) when (refused.Why == FrozenObjects.Refusal)
            {
                // The object never existed, or an earlier attempt has dropped it.
            }
        }
        return end;
    }

    private ContentHash[] AllObjectsOf(string name, NameGeneration state)
    {
        List<ContentHash> ids = _names.TryFind(name, out var named) ? [named] : [];
        ids.AddRange(state.Pending?.Obsolete ?? []);
        if (state.Pending is { CopyTo: > 0 and var copy }) ids.Add(IdOf(host.PayloadsOf(name, state.Origin, copy)[^1]));
        ids.AddRange(host.PayloadsOf(name, state.Origin, state.Number).Reverse().Select(IdOf));
        return [.. ids.Distinct()];
    }

    private long NextNumber(NameGeneration state) =>
        Math.Max(host.Time.GetUtcNow().ToUnixTimeMilliseconds(), Math.Max(state.Number, state.Pending?.CopyTo ?? 0) + 1);

    private ObjectHandle HandleOf(ContentHash id) => new(host.Objects, id);

    private Task SetNameAsync(string name, ContentHash? id) => host.WithStoreAsync(() =>
    {
        if (id is { } target) _names.Assign(name, target);
        else foreach (string spelling in NameNormalizer.Spellings(name)) _names.Remove(spelling);
    });

    private async Task<bool> TryReplaceAsync(string name, NameGeneration expected, NameGeneration next, Action? before = null)
    {
        bool isReplaced = false;
        await host.WithStoreAsync(() =>
        {
            before?.Invoke();
            isReplaced = _store.TryReplace(name, expected, next);
        }).ConfigureAwait(false);
        return isReplaced;
    }

    // Chains tasks instead of using a semaphore, which resumes on the thread pool and would make simulations nondeterministic.
    private async Task<ServedCollection> InOrderAsync(string name, Func<Task<ServedCollection>> work)
    {
        var done = new TaskCompletionSource();
        Task previous;
        lock (_lastCalls)
        {
            previous = _lastCalls.GetValueOrDefault(name, Task.CompletedTask);
            _lastCalls[name] = done.Task;
        }
        try
        {
            await previous.ConfigureAwait(false);
            return await work().ConfigureAwait(false);
        }
        finally
        {
            lock (_lastCalls)
            {
                if (_lastCalls[name] == done.Task) _lastCalls.Remove(name);
            }
            done.SetResult();
        }
    }
}
