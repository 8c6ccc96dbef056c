using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Turns commands into the writes of a group. A write that would be refused now never enters the outbox.</summary>
/// <param name="view">The view, on which commands build their transactions.</param>
/// <param name="outbox">Takes the transactions.</param>
/// <param name="identity">The key that commands are given. Nothing is signed with it.</param>
/// <param name="warn">Gets the warnings for the app.</param>
internal sealed class ContentWriter(GroupView view, IOutbox outbox, SecretKey identity, Action<string> warn)
{
    private readonly RollbackWatch _rollbacks = new((_, warning) => warn(warning));

    public GroupTextWriter Texts => field ??= new(view, this, outbox);

    /// <summary>True while the outbox is being changed. An exception may leave that half done, so the group must then be loaded again.</summary>
    public bool IsChangingOutbox { get; private set; }

    /// <summary>Writes commands in order, and stops at the first that is refused. Returns that refusal, or null.</summary>
    /// <param name="commands">The commands.</param>
    /// <param name="written">Receives the id of each new write. A dismissal adds the id that it dismisses.</param>
    public ObjectProtocol.Refused? Write(IReadOnlyList<IObjectCommand> commands, List<ContentHash> written)
    {
        if (!view.IsReady) return new(LocalObject.NoReadAccess);
        if (commands.Count > 0 && commands.All(Texts.Takes))
            return commands.Select(command => Texts.Write(command, written)).FirstOrDefault(refused => refused is not null);
        if (commands is [GroupMapMessages.PutAll put]) return PutAll(put, written);
        if (Plan(ref commands) is { } why) return new(why);
        foreach (var command in commands)
        {
            if (WriteOrSplit(command, written) is { } refused) return refused;
        }
        return null;
    }

    /// <summary>Replaces the unsent write by a transaction that has been checked.</summary>
    public void Replace(ContentHash unsent, Literal.Map transaction, List<ContentHash> written)
    {
        IsChangingOutbox = true;
        outbox.Withdraw(unsent);
        Add(transaction, written);
    }

    private ObjectProtocol.Refused? PutAll(GroupMapMessages.PutAll put, List<ContentHash> written)
    {
        if (outbox.WhyNotWritable is { } unwritable) return new(unwritable);
        var planner = new PutPlanner(view, put);
        if (planner.Plan() is { } refused) return refused;
        foreach (var transaction in planner.Transactions) Add(transaction, written);
        return null;
    }

    private Reject? Plan(ref IReadOnlyList<IObjectCommand> commands)
    {
        if (commands is [PatchMessages.Undo(var writes)])
        {
            if (view.FindUndo?.Invoke(writes) is not { } revert) return NotKept;
            commands = [revert];
        }
        if (commands is [PatchMessages.Patching or ObjectMessages.At { Command: PatchMessages.Patching }]) return CommandPlanner.NoUndoWithRules;
        if (commands is not [IConcurrentCommand request]) return null;
        var (now, operations) = (view.Show(), new List<IObjectCommand>());
        commands = operations;
        try
        {
            return request.Plan(now.Space, now.Version, operations, unseenEntries: []);
        }
        catch (Exception error) when (LocalObject.IsCallerError(error))
        {
            return Reject.Of(error);
        }
    }

    private ObjectProtocol.Refused? WriteOrSplit(IObjectCommand command, List<ContentHash> written)
    {
        var refused = WriteOne(command, written);
        if (refused?.Why.Code != RejectCode.OverLimit || command is not ISplittableCommand large) return refused;
        var now = view.Show();
        var parts = large.Split(now.Space, now.Version, TransactionLimits.BytesMax);
        return parts.Count < 2 ? refused : parts.Select(part => WriteOne(part, written)).FirstOrDefault(each => each is not null);
    }

    /// <summary>Builds, checks and writes one command.</summary>
    public ObjectProtocol.Refused? WriteOne(IObjectCommand command, List<ContentHash> written)
    {
        var now = view.Show();
        var basis = now;
        if (command is ObjectMessages.At(var seen, var inner))
        {
            if (view.FindFrame(seen) is not { } frame) return new(ContentRequests.UnknownVersion(view.Id));
            // The later commands of a call must see the earlier ones.
            (command, basis) = (inner, written.Count == 0 ? frame : now);
        }
        if (command is SpaceMessages.Write(var payload) && payload.Text("action") == "resolve") return Resolve(payload, now, written);
        if (outbox.WhyNotWritable is { } unwritable) return new(unwritable);
        if (LocalObject.Build(command, basis.Space, basis.Version, identity, out var why) is not Literal.Map transaction)
            return new(why) { More = Explain(command, basis) };
        if (WhyUnfit(transaction) is { } malformed) return new(malformed);
        if (basis != now) return AddLate(transaction, now, written);
        Add(transaction, written);
        return null;
    }

    // Writes a transaction that was built on an earlier version.
    private ObjectProtocol.Refused? AddLate(Literal.Map transaction, ViewFrame now, List<ContentHash> written)
    {
        transaction = transaction.WithoutStaleQuotes(view.Shown);
        if (WhyUnfit(transaction) is { } unfit) return new(unfit);
        if (RefusalAt(now, transaction) is { } refused) return refused;
        Add(transaction, written);
        return null;
    }

    private ObjectProtocol.Refused? Resolve(Literal.Map resolve, ViewFrame now, List<ContentHash> written)
    {
        if (WriteFormats.CheckEntry(resolve) is { } malformed) return new(malformed);
        var id = ContentHash.Parse(resolve.Text("transaction")!);
        if (view.Writes.FindInReview(id) is not { Write.Transaction: var transaction } known) return WhyNotResolvable(id, now);
        var log = now.Space.Scope.Log;
        var typing = RefusedTyping.In(now.Settlement).FirstOrDefault(each => log.HashOf(each.Entries[0]) == id);
        if (typing?.Entries.All(now.IsFinal) == false) return RefusalOf(NotFinal);
        if (resolve.Text("how") == "dismiss")
        {
            written.Add(id);
        }
        else if (typing is not null)
        {
            bool IsUnknown(int entry) => EntryJudge.IsOutcomeUnknown(view.Writes.FindInReview(log.HashOf(entry))?.Verdict?.Reason);
            if (Texts.Retry(typing, IsUnknown, written) is { } refused) return refused;
        }
        else
        {
            if (transaction["ops"] is Literal.Array { Items: [] }) return RefusalOf(OnlyNotice);
            if (outbox.WhyNotWritable is { } unwritable) return new(unwritable);
            if (GroupTransactions.IsAmendment(transaction)) transaction = Amendment.Replacing(view.Shown.Rules, transaction, view.OwnAuthor);
            if (IsUndoneItem(known)) transaction = GroupConflicts.Overwriting(transaction, now.Settlement.Explain(id)!, now.Settlement);
            if (SettleConflicts(known, now, ref transaction) is { } unseen) return unseen;
            if (AddLate(transaction, now, written) is { } refused) return refused;
        }
        IsChangingOutbox = true;
        foreach (var each in typing?.Entries.Select(log.HashOf) ?? [id]) outbox.Dismiss(each);
        IsChangingOutbox = false;
        return null;
    }

    // Such an entry has a put, which would replace concurrent edits that its condition does not name. So its retry writes only the differences.
    private static bool IsUndoneItem(KnownWrite known) =>
        known.Write.Number == 0 && EntryJudge.IsUndone(known.Verdict!.Reason) && !GroupTransactions.IsAmendment(known.Write.Transaction);

    // A retry overwrites only values that the user knows. Its refusal shows her any others, so she can then retry again.
    private ObjectProtocol.Refused? SettleConflicts(KnownWrite known, ViewFrame now, ref Literal.Map transaction)
    {
        var account = now.Settlement.Explain(known.Write.Id)!;
        var (reason, verdict) = ((RefusalAt(now, transaction)?.More as SpaceRefusal)?.Reason, known.Verdict!.Reason);
        if (reason is SettledReason.ConditionFails failed && SeenConditions.AsWas(account, transaction) is { } renewable)
        {
            if (failed.Index < renewable.Require.Count) return null;
            account = renewable;
        }
        else if (!ItemConflicts.IsConflict(reason))
        {
            return null;
        }
        var conflicts = new GroupConflicts(account, now.Settlement);

        // Each command of `hhs` is a process of its own, which does not know what an earlier one has shown.
        bool areKnown = known.ShownConflicts is { } shown ? shown == conflicts.Digest : ItemConflicts.IsConflict(verdict) || conflicts.AreShownBy(verdict);
        known.ShownConflicts = conflicts.Digest;
        if (!areKnown && conflicts.Reason is { } conflict) return RefusalOf(new(conflict, null, GroupReasons.Of(conflict)));
        transaction = GroupConflicts.Overwriting(transaction, account, now.Settlement);
        return null;
    }

    private ObjectProtocol.Refused WhyNotResolvable(ContentHash id, ViewFrame now) => now.Settlement.Explain(id) switch
    {
        null => new(new(RejectCode.InvalidOperation, $"the group has no transaction {id} here")),
        { Verdict.IsLive: true } => RefusalOf(new(new SettledReason.Revived(), null, "the transaction is live: there is nothing to resolve")),
        { Author: var person } when person != view.OwnPerson => RefusalOf(NotOwn),
        { IsFinal: false } => RefusalOf(NotFinal),
        _ => RefusalOf(new(new SettledReason.Resolved(), null, "the transaction has been resolved already or replaced, or another of your devices wrote it")),
    };

    private Reject? WhyUnfit(Literal.Map transaction) =>
        TransactionLimits.Check(transaction, view.Shown.Rules) ?? (GroupTransactions.FormatOf(transaction) > view.Format ? NeedsRaise : null);

    private void Add(Literal.Map transaction, List<ContentHash> written)
    {
        IsChangingOutbox = true;
        var id = outbox.Add(transaction);
        IsChangingOutbox = false;
        written.Add(id);
        var after = view.Show();
        after.Log.NameAfter(id, after);
        _rollbacks.OnWritten(after.Settlement, id);
    }

    private object? Explain(IObjectCommand command, ViewFrame basis)
    {
        try
        {
            return command.Explain(basis.Space, basis.Version, identity);
        }
        catch (Exception error) when (LocalObject.IsCallerError(error))
        {
            return null;   // The command could not be built, which the refusal says already.
        }
    }

    private ObjectProtocol.Refused? RefusalAt(ViewFrame now, Literal.Map transaction) =>
        SpaceMessages.Command.RefusalOf(now.Space, transaction, now.Version, identity.KeyId) is { } refusal ? RefusalOf(refusal) : null;

    private static ObjectProtocol.Refused RefusalOf(SpaceRefusal refusal) => new(new(RejectCode.InvalidOperation, refusal.Text)) { More = refusal };

    private static SpaceRefusal BuiltInRefusal(string text) => new(EntryJudge.Refusal(text), null, text);

    private static readonly Reject NotKept = new(RejectCode.InvalidOperation, "the write cannot be undone, because the group has erased or dropped it");

    private static readonly Reject NeedsRaise =
        new(RejectCode.Unsupported, "this needs format 2, and the group has format 1: an owner must raise its format first");

    private static readonly SpaceRefusal NotOwn = BuiltInRefusal("Only its author may retry or dismiss a transaction.");

    private static readonly SpaceRefusal OnlyNotice = BuiltInRefusal("This entry has no write to retry. Repeat the change yourself, or dismiss the entry.");

    private static readonly SpaceRefusal NotFinal =
        BuiltInRefusal("The rollback is not final, so the transaction can still count. Retry or dismiss it once it is final.");
}
