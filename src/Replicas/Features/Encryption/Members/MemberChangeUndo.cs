using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>
/// Undoes membership changes in a private object, such as those of a thief or rogue manager.
/// It can also restore edits that are ignored because their author was removed.
/// </summary>
/// <remarks>The undo is first tried on an in-memory copy, so that the owner can preview it. The real outcome is read back from the store.</remarks>
/// <param name="journal">The store.</param>
/// <param name="device">The device's key.</param>
/// <param name="handle">The object.</param>
internal sealed class MemberChangeUndo(IJournal journal, SecretKey device, ObjectHandle handle)
{
    /// <summary>Flushes all writes to the store. A host that acknowledges writes before storing them must set it.</summary>
    public Func<Task> FlushAsync { get; init; } = () => Task.CompletedTask;

    /// <summary>Returns the entries that can be undone, newest first.</summary>
    /// <exception cref="HhsException">The object is not private.</exception>
    public IReadOnlyList<Undoable> All() => AllIn(PrivateIn(LoadCopy()));

    /// <summary>Returns the entries of a person or device that can be undone without the recovery phrase.</summary>
    /// <exception cref="HhsException">The key is not a known person or device.</exception>
    public IReadOnlyList<ContentHash> EntriesOf(KeyId who)
    {
        var (obj, key) = (PrivateIn(LoadCopy()), who.ToString());
        var at = obj.Scope.Log.FrontierVersion;
        var roster = new MemberRoster(obj, at);
        if (roster.PersonOf(key) is null && obj.CardOf(key, at) is null) throw HhsException.Invalid($"nothing is undone: {roster.Describe(key)}");
        return [.. AllIn(obj).Where(one => !one.NeedsRecoveryPhrase && (one.Person == key || one.Author == key)).Select(one => one.Entry)];
    }

    /// <summary>
    /// Maps each given entry to the entry that actually changed the members.
    /// One command can write a membership change, followed by entries that distribute keys.
    /// Callers know only the command's last entry, so this method walks back to the change.
    /// </summary>
    public IReadOnlyList<ContentHash> DecisionsOf(IEnumerable<ContentHash> entries)
    {
        var obj = PrivateIn(LoadCopy());
        var log = obj.Scope.Log;
        return [.. entries.Select(hash => log.TryIndex(hash, out int entry) ? log.HashOf(Decision(entry)) : hash)];

        int Decision(int last)
        {
            int entry = last;
            while (obj.EntryAt(entry) is { Changes.Count: 0, Content: null } && log.PrevOf(entry) is [var before] && obj.AuthorOf(before) == obj.AuthorOf(last))
                entry = before;
            return obj.EntryAt(entry).Changes.Count > 0 ? entry : last;
        }
    }

    /// <summary>Undoes the membership changes of some entries, or previews the outcome.</summary>
    /// <param name="entries">The entries.</param>
    /// <param name="commit">True to write the undo, or false for a preview.</param>
    /// <param name="signer">The key that signs the undo, or null for this device's key.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The object is not private, or the signer is not an owner.</exception>
    public async Task<MemberUndo> UndoAsync(IReadOnlyList<ContentHash> entries, bool commit, MemberSecret? signer = null, CancellationToken cancel = default)
    {
        List<IObjectCommand> commands = [.. entries.Distinct().Chunk(PrivateEntry.ChangesMax).Select(Undoes)];
        var (before, after) = Simulate(commands);
        // The undo may bring back a member, and all of that member's devices then get the encryption keys.
        // One of those devices may have been stolen and revoked in another object. So copy such revocations into this object first.
        var restored = after.Members.Select(one => one.Person).Except(before.Members.Where(one => !one.IsShutOut).Select(one => one.Person)).ToHashSet();
        var known = restored.Count == 0 ? [] : await handle.Host.Notes.RevocationsAsync().ConfigureAwait(false);
        if (known.Where(revocation => restored.Contains(revocation.Person.KeyId.ToString())).ToArray() is [_, ..] revocations)
        {
            commands.Insert(0, MemberMessages.BringAlong.Of(revocations));
            (before, after) = Simulate(commands);
        }
        if (commit && entries.Count > 0) after = await CommitAsync(commands, entries, cancel).ConfigureAwait(false);
        return await OutcomeAsync(entries, before, after).ConfigureAwait(false);

        IObjectCommand Undoes(ContentHash[] some) => new MemberMessages.Decide([.. some.Select(entry => new AccessChange.UndoEntry(entry))]) { By = signer };
    }

    /// <summary>
    /// Restores the edits that are ignored because their authors were removed, or previews the outcome. If there are no such edits, nothing is written.
    /// </summary>
    /// <param name="removals">The entries of the removals.</param>
    /// <param name="commit">True to restore the content, or false for a preview.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">An entry is not a removal, or this device does not belong to an owner.</exception>
    public async Task<MemberUndo> RestoreTextsAsync(IReadOnlyList<ContentHash> removals, bool commit, CancellationToken cancel = default)
    {
        removals = [.. DecisionsOf(removals).Distinct()];
        IObjectCommand[] commands = [new MemberMessages.RestoreTexts(removals)];
        var (before, after) = Simulate(commands);
        if (!before.Ignored.Keys.Any(after.Counting.Contains)) return await OutcomeAsync([], before, before).ConfigureAwait(false);
        if (commit) after = await CommitAsync(commands, removals, cancel).ConfigureAwait(false);
        return await OutcomeAsync(removals, before, after).ConfigureAwait(false);
    }

    private (MembershipSnapshot Before, MembershipSnapshot After) Simulate(IReadOnlyList<IObjectCommand> commands)
    {
        var copy = LoadCopy();
        var before = MembershipSnapshot.EntriesOf(PrivateIn(copy));
        if (copy.Write(commands, device).Refused is { } refused) throw new HhsException(refused.Why);
        return (before, MembershipSnapshot.EntriesOf(PrivateIn(copy)));
    }

    private async Task<MembershipSnapshot> CommitAsync(IReadOnlyList<IObjectCommand> commands, IReadOnlyList<ContentHash> undone, CancellationToken cancel)
    {
        foreach (var command in commands) await handle.RootHandle.ApplyAsync(command, cancel).ConfigureAwait(false);
        await FlushAsync().ConfigureAwait(false);
        var obj = PrivateIn(LoadCopy());
        var log = obj.Scope.Log;
        var judge = obj.JudgeFrom(log.FrontierVersion);
        foreach (var hash in undone)
        {
            if (!log.TryIndex(hash, out int entry) || !judge.IsUndone(entry))
                throw HhsException.Invalid($"entry {hash} is not undone: this device was removed meanwhile");
        }
        int undoEntry = obj.EntriesTagged(log.FrontierVersion, PrivateTags.Undone, undone[^1].ToString())[^1];
        return MembershipSnapshot.EntriesOf(obj) with { Entry = log.HashOf(undoEntry) };
    }

    private async Task<MemberUndo> OutcomeAsync(IReadOnlyList<ContentHash> undone, MembershipSnapshot before, MembershipSnapshot after)
    {
        var names = await handle.Host.Notes.NamesAsync(handle).ConfigureAwait(false);
        ContentHash[] restored = [.. before.Ignored.Keys.Where(after.Counting.Contains)];
        return new(undone, Members(before), Members(after), restored, after.Ignored.Keys.Where(before.Counting.Contains).ToArray())
        {
            Entry = after.Entry,
            Writers = restored.Select(entry => before.Ignored[entry]).Distinct().Order(StringComparer.Ordinal).Select(person => KeyId.Parse(person)).ToArray(),
            Reopened = after.Links.Except(before.Links).Select(link => KeyId.Parse(link)).ToArray(),
        };

        ObjectMember[] Members(MembershipSnapshot standing) => [.. standing.Members.Select(one => ObjectMember.Of(one).Named(names))];
    }

    private static IReadOnlyList<Undoable> AllIn(PrivateObject obj)
    {
        var log = obj.Scope.Log;
        var judge = obj.JudgeFrom(log.FrontierVersion);
        return [.. obj.EntriesTagged(log.FrontierVersion, PrivateTags.Plain.Key, PrivateTags.Plain.Value).Reverse().Where(entry => entry > 0)
            .Select(entry => (Entry: entry, Said: Read(entry)))
            .Where(one => one.Said.NeedsRecoveryPhrase || (one.Said.Changes.Count > 0 && !judge.IsUndone(one.Entry))).Select(one => one.Said)];

        Undoable Read(int entry)
        {
            string author = obj.AuthorOf(entry);
            return new(log.HashOf(entry), author, obj.PersonOf(entry),
                [.. obj.EntryAt(entry).Changes.Where(change => CanUndo(change, author)).Select(AsShown)]);
        }

        // Users need not tell an ended invitation from a closed one.
        AccessChange AsShown(AccessChange change) =>
            change is AccessChange.Takes(var key, _) && obj.EntriesTagged(log.FrontierVersion, PrivateTags.Link, key).Count > 0
                && obj.EntriesTagged(log.FrontierVersion, PrivateTags.Person, key).Count == 0 ? new AccessChange.Closes(key) : change;
    }

    // Loads an in-memory copy of the object. Writes to the copy are never stored.
    private LocalObject LoadCopy()
    {
        var payloads = new PayloadStore(handle.Root, journal, CacheBytes);
        var replica = ReplicaStorage.Load(handle.Root, journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance);
        return new(replica, payloads) { ReadsUnstored = true, DecryptionKey = device };
    }

    private static PrivateObject PrivateIn(LocalObject copy) => copy.Replica.Object switch
    {
        PrivateObject obj => obj,
        GroupObject => throw new HhsException(GroupMessages.NoUndo),
        _ => throw HhsException.Invalid("the object is not here, or is not private: only private ones have members"),
    };

    // Returns whether a membership change can be undone. Adding a device can never be undone.
    // A device's revocation can be undone only if the recovery phrase signed its entry.
    // Even then the device stays revoked, and only its concurrent edits are restored. Source: docs/protocol/private.md#rights.
    private static bool CanUndo(AccessChange change, string author) =>
        change is AccessChange.GrantRight or AccessChange.Takes or AccessChange.OpenLink or AccessChange.Closes
        || (change is AccessChange.Strikes(var revocation) && revocation.Person.KeyId.ToString() == author);

    private const int CacheBytes = 16 << 20;

    /// <summary>Entry whose membership changes can be undone.</summary>
    /// <param name="Entry">The entry's hash.</param>
    /// <param name="Author">The key id of the device that wrote the entry.</param>
    /// <param name="Person">The key id of that device's user.</param>
    /// <param name="Changes">The entry's changes that can be undone.</param>
    internal sealed record Undoable(ContentHash Entry, string Author, string Person, IReadOnlyList<AccessChange> Changes)
    {
        /// <summary>
        /// Whether undoing the entry needs an owner's recovery phrase. That is the case if the entry revokes a device.
        /// The undo then restores that device's ignored edits. It can be repeated if more of those edits arrive.
        /// </summary>
        public bool NeedsRecoveryPhrase => Changes.Any(change => change is AccessChange.Strikes);
    }

    // The state of a private object before or after an undo: its members, its open invitations, the edits that are in effect (Counting),
    // and the ignored edits with their authors.
    private sealed record MembershipSnapshot(MemberList.Listed[] Members, string[] Links, HashSet<ContentHash> Counting,
        Dictionary<ContentHash, string> Ignored)
    {
        public ContentHash? Entry { get; init; }   // The undo entry, once it is written.

        public static MembershipSnapshot EntriesOf(PrivateObject obj)
        {
            var log = obj.Scope.Log;
            var at = log.FrontierVersion;
            var contents = Enumerable.Range(0, log.Count).Where(entry => obj.EntryAt(entry).Content is not null).ToLookup(obj.JudgeFrom(at).Counts);
            var roster = new MemberRoster(obj, at);
            return new(MemberList.Of(obj, at).Persons, [.. roster.Links.Where(roster.AdmitsGuests).Select(link => link.Id)],
                [.. contents[true].Select(log.HashOf)], contents[false].ToDictionary(log.HashOf, entry => obj.PersonOf(entry)));
        }
    }
}
