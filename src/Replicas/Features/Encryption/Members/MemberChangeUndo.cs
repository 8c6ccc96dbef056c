using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>Undoing of changes to the members of a private object: those of a thief or a bad manager, or a removal as far as it keeps texts out.</summary>
/// <remarks>It is tried on a copy, so that the owner sees first what comes of it. The outcome of the real thing is read from the store afterwards.</remarks>
/// <param name="journal">The store.</param>
/// <param name="device">Key of the device.</param>
/// <param name="handle">The object.</param>
internal sealed class MemberChangeUndo(IJournal journal, SecretKey device, ObjectHandle handle)
{
    /// <summary>Has the store take all that was written: for a host that answers before.</summary>
    public Func<Task> StoreAsync { get; init; } = () => Task.CompletedTask;

    /// <summary>Entries that can be undone, the latest first.</summary>
    /// <exception cref="HhsException">The object is open.</exception>
    public IReadOnlyList<Undoable> All() => AllIn(SealedIn(Copy()));

    /// <summary>Those of a person, or of one device, that another device can undo.</summary>
    /// <exception cref="HhsException">The key is neither.</exception>
    public IReadOnlyList<ContentHash> Of(KeyId who)
    {
        var (obj, key) = (SealedIn(Copy()), who.ToString());
        var at = obj.Scope.Log.FrontierVersion;
        var roster = new Roster(obj, at);
        if (roster.PersonOf(key) is null && obj.CardOf(key, at) is null) throw HhsException.Invalid($"nothing is undone: {roster.Describe(key)}");
        return [.. AllIn(obj).Where(one => !one.TakesWords && (one.Person == key || one.Author == key)).Select(one => one.Entry)];
    }

    /// <summary>The entry that has made a change. A command answers its last entry, which mostly hands out keys after that one.</summary>
    public IReadOnlyList<ContentHash> DecisionsOf(IEnumerable<ContentHash> entries)
    {
        var obj = SealedIn(Copy());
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

    /// <summary>Undoes entries, or only tells what would come of it.</summary>
    /// <param name="entries">The entries.</param>
    /// <param name="isMeant">False for the preview.</param>
    /// <param name="by">Who says so, if it is not this device.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The object is open, or only its owners may.</exception>
    public async Task<MemberUndo> UndoAsync(IReadOnlyList<ContentHash> entries, bool isMeant, MemberSecret? by = null, CancellationToken cancel = default)
    {
        List<IObjectCommand> commands = [.. entries.Distinct().Chunk(SealedEntry.ChangesMax).Select(Undoes)];
        var (before, after) = Try(commands);
        // People who come back get keys at once: their devices that were removed meanwhile must not.
        var back = after.Members.Select(one => one.Person).Except(before.Members.Where(one => !one.IsShutOut).Select(one => one.Person)).ToHashSet();
        var known = back.Count == 0 ? [] : await handle.Host.Notes.StrikesAsync().ConfigureAwait(false);
        if (known.Where(strike => back.Contains(strike.Person.KeyId.ToString())).ToArray() is [_, ..] strikes)
        {
            commands.Insert(0, MemberMessages.BringAlong.Of(strikes));
            (before, after) = Try(commands);
        }
        if (isMeant && entries.Count > 0) after = await SayAsync(commands, entries, cancel).ConfigureAwait(false);
        return await OutcomeAsync(entries, before, after).ConfigureAwait(false);

        IObjectCommand Undoes(ContentHash[] some) => new MemberMessages.Decide([.. some.Select(entry => new Change.Undoes(entry))]) { By = by };
    }

    /// <summary>Brings back the texts that removals keep out, or only tells what would come of it. Without such texts nothing is undone.</summary>
    /// <param name="removals">The entries of the removals.</param>
    /// <param name="isMeant">False for the preview.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">An entry is no removal, or this device is no owner's.</exception>
    public async Task<MemberUndo> RestoreTextsAsync(IReadOnlyList<ContentHash> removals, bool isMeant, CancellationToken cancel = default)
    {
        removals = [.. DecisionsOf(removals).Distinct()];
        IObjectCommand[] commands = [new MemberMessages.RestoreTexts(removals)];
        var (before, after) = Try(commands);
        if (!before.Void.Keys.Any(after.Counting.Contains)) return await OutcomeAsync([], before, before).ConfigureAwait(false);
        if (isMeant) after = await SayAsync(commands, removals, cancel).ConfigureAwait(false);
        return await OutcomeAsync(removals, before, after).ConfigureAwait(false);
    }

    private (Standing Before, Standing After) Try(IReadOnlyList<IObjectCommand> commands)
    {
        var copy = Copy();
        var before = Standing.Of(SealedIn(copy));
        if (copy.Write(commands, device).Refused is { } refused) throw new HhsException(refused.Why);
        return (before, Standing.Of(SealedIn(copy)));
    }

    private async Task<Standing> SayAsync(IReadOnlyList<IObjectCommand> commands, IReadOnlyList<ContentHash> undone, CancellationToken cancel)
    {
        foreach (var command in commands) await handle.RootHandle.ApplyAsync(command, cancel).ConfigureAwait(false);
        await StoreAsync().ConfigureAwait(false);
        var obj = SealedIn(Copy());
        var log = obj.Scope.Log;
        var judge = obj.JudgeFrom(log.FrontierVersion);
        foreach (var hash in undone)
        {
            if (!log.TryIndex(hash, out int entry) || !judge.IsUndone(entry))
                throw HhsException.Invalid($"entry {hash} is not undone: this device was removed meanwhile");
        }
        int said = obj.Within(log.FrontierVersion, SealedTags.Undone, undone[^1].ToString())[^1];
        return Standing.Of(obj) with { Entry = log.HashOf(said) };
    }

    private async Task<MemberUndo> OutcomeAsync(IReadOnlyList<ContentHash> undone, Standing before, Standing after)
    {
        var names = await handle.Host.Notes.NamesAsync(handle).ConfigureAwait(false);
        ContentHash[] back = [.. before.Void.Keys.Where(after.Counting.Contains)];
        return new(undone, Members(before), Members(after), back, [.. after.Void.Keys.Where(before.Counting.Contains)])
        {
            Entry = after.Entry,
            Writers = [.. back.Select(entry => before.Void[entry]).Distinct().Order(StringComparer.Ordinal).Select(person => KeyId.Parse(person))],
            Reopened = [.. after.Links.Except(before.Links).Select(link => KeyId.Parse(link))],
        };

        ObjectMember[] Members(Standing standing) => [.. standing.Members.Select(one => ObjectMember.Of(one).Named(names))];
    }

    private static IReadOnlyList<Undoable> AllIn(SealedObject obj)
    {
        var log = obj.Scope.Log;
        var judge = obj.JudgeFrom(log.FrontierVersion);
        return [.. obj.Within(log.FrontierVersion, SealedTags.Plain.Key, SealedTags.Plain.Value).Reverse().Where(entry => entry > 0)
            .Select(entry => (Entry: entry, Said: Read(entry)))
            .Where(one => one.Said.TakesWords || (one.Said.Changes.Count > 0 && !judge.IsUndone(one.Entry))).Select(one => one.Said)];

        Undoable Read(int entry)
        {
            string author = obj.AuthorOf(entry);
            return new(log.HashOf(entry), author, PersonOf(obj, entry), [.. obj.EntryAt(entry).Changes.Where(change => CanUndo(change, author))]);
        }
    }

    private static string PersonOf(SealedObject obj, int entry)
    {
        string author = obj.AuthorOf(entry);
        return obj.CardOf(author, obj.Scope.Log.VersionOf(entry)) is { } card ? card.Person.KeyId.ToString() : author;
    }

    // What is written there is stored nowhere.
    private LocalObject Copy()
    {
        var payloads = new PayloadStore(handle.Root, journal, CacheBytes);
        var replica = StoredReplica.Read(handle.Root, journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance);
        return new(replica, payloads) { AnswersAhead = true, Reader = device };
    }

    private static SealedObject SealedIn(LocalObject copy) =>
        copy.Replica.Object as SealedObject ?? throw HhsException.Invalid("the object is not here, or is not private: only private ones have members");

    // Cards always count, and so does a strike, but for what was written beside one that the words have brought. Source: docs/protocol/private.md#rights.
    private static bool CanUndo(Change change, string author) => change is Change.Gives or Change.Takes or Change.Opens or Change.Closes
        || (change is Change.Strikes(var strike) && strike.Person.KeyId.ToString() == author);

    private const int CacheBytes = 16 << 20;

    /// <summary>Entry that can be undone.</summary>
    /// <param name="Entry">The entry.</param>
    /// <param name="Author">Key id of the device that wrote it.</param>
    /// <param name="Person">Key id of the person whose device it is.</param>
    /// <param name="Changes">What it has changed.</param>
    internal sealed record Undoable(ContentHash Entry, string Author, string Person, IReadOnlyList<Change> Changes)
    {
        /// <summary>Whether an owner's words have to undo it, and can do so again for what has come since: the removal of a device.</summary>
        public bool TakesWords => Changes.Any(change => change is Change.Strikes);
    }

    // Members, open links, and contents at one moment. A void content is there with the person who wrote it.
    private sealed record Standing(MemberList.Listed[] Members, string[] Links, HashSet<ContentHash> Counting, Dictionary<ContentHash, string> Void)
    {
        public ContentHash? Entry { get; init; }   // the undoing, once it is written

        public static Standing Of(SealedObject obj)
        {
            var log = obj.Scope.Log;
            var at = log.FrontierVersion;
            var contents = Enumerable.Range(0, log.Count).Where(entry => obj.EntryAt(entry).Content is not null).ToLookup(obj.JudgeFrom(at).Counts);
            return new(MemberList.Of(obj, at).Persons, [.. new Roster(obj, at).Links.Where(link => link.IsOpen).Select(link => link.Id)],
                [.. contents[true].Select(log.HashOf)], contents[false].ToDictionary(log.HashOf, entry => PersonOf(obj, entry)));
        }
    }
}
