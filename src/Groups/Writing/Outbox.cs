using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>This device's writes that have no final verdict yet. They show at once, and are encrypted into each new chapter until one has them.</summary>
/// <remarks>Source: docs/protocol/groups.md#writing.</remarks>
internal sealed class Outbox(GroupLogs logs, OwnKeys own, Review review, IWriteObserver observer, GroupEnvironment environment)
{
    private readonly Dictionary<ContentHash, OpenedWrite> _byId = [];
    private readonly Dictionary<KeyId, SortedSet<OpenedWrite>> _byDevice = [];
    private readonly HashSet<ContentHash> _withNewSyntax = [];
    private int _deleting;

    public int Count => _byId.Count;

    public IEnumerable<KeyId> Devices => _byDevice.Keys;

    /// <summary>The highest number among the writes, or 0.</summary>
    public long HighestNumber => _byDevice.Values.Select(writes => writes.Max!.Number).DefaultIfEmpty().Max();

    /// <summary>True if a write deletes an item.</summary>
    public bool HasDeletion => _deleting > 0;

    /// <summary>The newest write, if it was added in this run and has not been encrypted. Otherwise null.</summary>
    public ContentHash? Unsent { get; set; }

    public bool HasAnyUpTo(long number) => _byDevice.Values.Any(writes => writes.Min!.Number <= number);

    public OpenedWrite? Find(ContentHash write) => _byId.GetValueOrDefault(write);

    public void Load()
    {
        foreach (var (_, note) in logs.Diary.All(Note.OutboxWrite)) Show(OpenedWrite.Read(logs.Group, new(note)));
    }

    /// <summary>Adds a new write. Its number is the clock in milliseconds, so that a device that was restored from a backup repeats none.</summary>
    /// <param name="transaction">A well-formed transaction.</param>
    /// <param name="highest">The highest number of this device that the group is known to have.</param>
    public ContentHash Add(Literal.Map transaction, long highest)
    {
        var device = own.Device!.Signing.KeyId;
        long known = Math.Max(highest, _byDevice.GetValueOrDefault(device)?.Max?.Number ?? 0);
        long now = environment.UtcNow().ToUnixTimeMilliseconds();

        // After a clock was ahead, a restored device repeats numbers. Its new increment must not pass for an equal one that has counted.
        Unsent = Create(transaction, Math.Max(known + 1, now), time: known > now + TimeSpan.MillisecondsPerSecond ? now : null);
        return Unsent.Value;
    }

    /// <summary>Takes back the <see cref="Unsent"/> write.</summary>
    public void Withdraw(ContentHash write)
    {
        Remove(_byId[write]);
        observer.RemovePending(write);
    }

    /// <summary>Adds a write with a given number. If the device has used a higher one already, the write goes to the review.</summary>
    public ContentHash AddWithNumber(Literal.Map transaction, long number)
    {
        // Such a write is from before an upgrade, so its quotes are older than each check.
        ForgetChecks();
        return Create(transaction, number, time: null);
    }

    /// <summary>Takes back an own write that a peer has, unless it is here already, or was refused or undone.</summary>
    public void Restore(OpenedWrite write)
    {
        if (_byId.ContainsKey(write.Id) || review.WasRefused(write.Id)) return;
        logs.Diary.Put(Note.OutboxWrite, write.Id, write.Write(new()).ToArray());
        Show(write);
    }

    /// <summary>Returns a device's writes with a higher number, in order.</summary>
    public IEnumerable<OpenedWrite> After(KeyId device, long number) =>
        _byDevice[device] is var writes && number < writes.Max!.Number ? writes.GetViewBetween(Bound(number + 1), writes.Max) : [];

    /// <summary>Returns the writes of all devices with a higher number.</summary>
    public IEnumerable<OpenedWrite> After(long number) => _byDevice.Keys.SelectMany(device => After(device, number));

    /// <summary>Handles the final verdict on a write of this device.</summary>
    public void OnJudged(OpenedWrite write, SettledVerdict verdict, Chapter chapter)
    {
        // A start reads the block again, and comes to the same verdict.
        logs.Diary.RemoveLater(Note.OutboxWrite, write.Id);
        Remove(write);
        if (verdict.Reason is { } reason)
        {
            bool isShown = GroupTransactions.IsReviewed(write.Transaction) && !GroupTransactions.IsCounterStart(write.Transaction);
            review.Add(write, reason, chapter, isShown);
        }
        else if (review.WasRefused(write.Id))
        {
            review.Withdraw(write.Id);
            environment.Warn($"write {write.Id} was reported as refused, but it counts. If you have repeated it, check whether it counts twice");
        }
    }

    /// <summary>Moves the writes that can never get a verdict to the review.</summary>
    /// <param name="current">The state if the device has read up to the present, and otherwise null.</param>
    public void GiveUpHopeless(FinalState? current)
    {
        foreach (var device in _byDevice.Keys.ToList())
        {
            if (logs.Roster.FindReader(device) is { IsIn: false }) GiveUp(device, long.MaxValue, Removed);
            if (current is null) continue;

            // Never guess: the write may have counted, or a restored backup may have used its number twice.
            GiveUp(device, current.NumberOf(device), OutcomeUnknown);
            if (logs.Roster.PowerAt(device, logs.Roster.Head.Number) == Right.Read) GiveUp(device, long.MaxValue, EntryJudge.MayNotWrite);
        }
        if (current is null || logs.Roster.Present.Format > GroupLimits.FirstFormat) return;
        foreach (var write in _withNewSyntax.Select(id => _byId[id]).Order(Order).ToList()) GiveUp(write, RaiseUndone);
    }

    /// <summary>Once in each chapter, and once after an erasure, moves the unsent writes that quote a value which is gone to the review.</summary>
    /// <remarks>An erasure keeps the chapter of its base. Any chapter may be that one, because the owner's device can go offline before its base.</remarks>
    /// <param name="items">The final items.</param>
    /// <param name="highestSent">Returns the highest number of a device that is encrypted into the present chapter.</param>
    public void CheckQuotes(GroupItems items, Func<KeyId, long> highestSent)
    {
        var roster = logs.Roster;
        bool isErased = roster.ForgottenAt is { } erasure && !logs.Diary.Has(Note.CheckedErasure, erasure.Id);
        if (!isErased && logs.Diary.Has(Note.CheckedErasure, roster.Present.Id)) return;
        ForgetChecks();
        logs.Diary.Put(Note.CheckedErasure, roster.Present.Id, default);
        if (roster.ForgottenAt is { } latest) logs.Diary.Put(Note.CheckedErasure, latest.Id, default);
        if (isErased) review.RemoveStaleQuotes(items);
        if (!_byId.Values.Any(write => write.HasQuotes())) return;
        foreach (var write in _byId.Values.Order(Order).ToList())
        {
            var sealedNow = write with { SealedAt = roster.Present.HasTime ? environment.Seconds() : null };
            var (verdict, after) = items.Judge(write.Transaction, sealedNow.AuthorAt(roster, roster.Head.Number));
            if (write.Number <= highestSent(write.Device) || write.Transaction.FindStaleQuote(items) is not { } stale)
            {
                items = after;
                continue;
            }
            var reason = verdict.Reason ?? stale;
            GiveUp(isErased ? write.WithoutQuotes() : write, isErased ? reason.WithoutQuotes() : reason);
            if (isErased) logs.Diary.Compact();
        }
    }

    private void ForgetChecks()
    {
        foreach (var (seal, _) in logs.Diary.All(Note.CheckedErasure)) logs.Diary.Remove(Note.CheckedErasure, seal);
    }

    private ContentHash Create(Literal.Map transaction, long number, long? time)
    {
        var plain = PlainWrite.Create(own.Device!, logs.Group, number, JsonText.Write(transaction), time);
        var write = new OpenedWrite(plain.IdIn(logs.Group), plain, transaction);
        Restore(write);
        return write.Id;
    }

    private void GiveUp(KeyId device, long numberMax, SettledReason reason)
    {
        while (_byDevice.GetValueOrDefault(device)?.Min is { } write && write.Number <= numberMax) GiveUp(write, reason);
    }

    private void GiveUp(OpenedWrite write, SettledReason reason)
    {
        Remove(write);
        if (GroupTransactions.IsCounterStart(write.Transaction)) observer.RemovePending(write.Id);
        else review.Add(write, reason, logs.Roster.Present, isShown: true);
    }

    private void Show(OpenedWrite write)
    {
        _byId.Add(write.Id, write);
        if (write.Format > GroupLimits.FirstFormat) _withNewSyntax.Add(write.Id);
        if (GroupTransactions.Deletes(write.Transaction)) _deleting++;
        if (!_byDevice.TryGetValue(write.Device, out var writes)) _byDevice.Add(write.Device, writes = new(Order));
        writes.Add(write);
        observer.AddPending(write.At(logs.Roster, logs.Roster.Head.Number, isOwn: true));
    }

    private void Remove(OpenedWrite write)
    {
        if (!_byId.Remove(write.Id)) return;
        _withNewSyntax.Remove(write.Id);
        if (GroupTransactions.Deletes(write.Transaction)) _deleting--;
        logs.Diary.Remove(Note.OutboxWrite, write.Id);
        _byDevice[write.Device].Remove(write);
        if (_byDevice[write.Device].Count == 0) _byDevice.Remove(write.Device);
    }

    private static OpenedWrite Bound(long number) => new(default, new(default, number, default, default), Literal.Map.Empty);

    // The id is compared too, because a restored backup can give two writes the same number. A bound, which has no id, comes first.
    private static readonly Comparer<OpenedWrite> Order =
        Comparer<OpenedWrite>.Create((one, other) => (one.Number, one.Id != default, one.Id).CompareTo((other.Number, other.Id != default, other.Id)));

    public static readonly SettledReason OutcomeUnknown =
        EntryJudge.Refusal($"{EntryJudge.Unknown}: this device was away, or was restored from a backup. Look at the item before you write it again.");

    public static readonly SettledReason RaiseUndone = EntryJudge.Refusal("The write needs format 2, but the group has format 1 again.");

    public static readonly SettledReason Removed =
        EntryJudge.Refusal("This device was removed. The write counts only if it was final before the removal, which this device cannot tell.");
}
