using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Handles the <see cref="UpgradeMessages"/>, and has the old space deleted when the group forgets.</summary>
internal sealed class UpgradeRequests(GroupContext context) : IGroupRequests
{
    private readonly MigrantAdmission _admission = new(context.Replica);

    public bool TryHandle(object request, object caller)
    {
        object? response = request switch
        {
            ObjectProtocol.Ask { Query: UpgradeMessages.Admit admit } => Write(() => new ObjectProtocol.Answered(new UpgradeMessages.Progress(Admit(admit)))),
            ObjectProtocol.Ask { Query: UpgradeMessages.GetCopy } => Copy(),
            ObjectProtocol.Ask { Query: UpgradeMessages.GetState(var source) } => new ObjectProtocol.Answered(StateFor(source)),
            ObjectProtocol.Apply { Command: UpgradeMessages.Adopt adopt } => Write(() => Adopt(adopt)),
            ObjectProtocol.Apply { Command: UpgradeMessages.Found(var text) } => Write(() => Found(text)),
            _ => null,
        };
        if (response is not null) context.Answer(caller, response);
        return response is not null;
    }

    public void OnChanged()
    {
        if (Diary.Find(Note.OldSpace) is not { } note || Replica.Parts.Dropper.ForgottenAt is null || context.Host.WhyReadOnly is not null) return;
        var record = UpgradeRecord.Of(context.Host.Journal, ContentHash.FromDigest(note.Span));
        if (record is { IsDeleted: true })
        {
            Replica.Parts.Dropper.OnOldSpaceDeleted();
            Replica.Advance();
        }
        else if (record is { DeleteAt: > 0 })
        {
            DeleteNow(record);
        }
    }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private GroupReplica Replica => context.Replica;

    private Roster Roster => Replica.Roster;

    private Diary Diary => Replica.Parts.Logs.Diary;

    private object Write(Func<object> work) => context.Host.WhyReadOnly is { } why ? new ObjectProtocol.Refused(why) : work();

    private UpgradeMessages.State StateFor(ContentHash source)
    {
        var founding = Roster.Line[0];
        bool isFounder = Replica.Own.Find(founding.Author) is not null;
        bool continues = Replica.Parts.Reader.Final is { } final && FirstBase.Continues(final.State, source);
        bool isReadable = isFounder && Roster.Readers.All(reader => Replica.IsReadableBy(reader.Key));
        return new(founding.Rights[0].Person, founding.Author, isFounder, Replica.Own.IsIn, context.View.IsReady, continues, isReadable);
    }

    private string? Admit(UpgradeMessages.Admit admit)
    {
        // From then on, the group's managers decide.
        if (Replica.Parts.Loader.Origin is not null || Roster.Bases.Count > 0) return null;
        if (!Replica.Own.IsSealer && !Replica.Condition.IsSealerConnected) return $"the sealer {Roster.Sealer}, which is not connected";
        var phrase = new DeviceUser(context.Host.Journal, Replica.Own.Node).Secret;
        if (!_admission.Advance(admit, phrase?.KeyId == Replica.Own.Person ? phrase : null)) return $"the sealer {Roster.Sealer} to admit the members";
        return admit.Base is { } text && Found(text) is ObjectProtocol.Refused(var why) ? $"items that a group can hold ({why.Detail})" : null;
    }

    private object Found(byte[] text)
    {
        var why = BaseCodec.TryRead(text) is { } state ? Replica.Actions.Found(state).Error : Ruling.No("the items are malformed");
        return why is { } refusal ? new ObjectProtocol.Refused(refusal) : new ObjectProtocol.Applied(Replica.Id);
    }

    private object Copy()
    {
        if (Replica.Own.Right < Right.Manage) return new ObjectProtocol.Refused(Ruling.No("only a manager may copy a group"));
        return context.View.IsReady ? new ObjectProtocol.Answered(FirstBase.Write(context.View.Final, Replica.Id)) : new ObjectProtocol.Refused(NoItems);
    }

    private object Adopt(UpgradeMessages.Adopt adopt)
    {
        if (Replica.Own.Device is null || !context.View.IsReady) return new ObjectProtocol.Refused(NoItems);
        if (!Diary.Has(Note.OldSpace)) Diary.Put(Note.OldSpace, default, adopt.Space.ToBytes());

        // A device that was restored from a backup comes to the same numbers, so its writes cannot count twice.
        int number = 0;
        foreach (var leftover in adopt.Leftovers)
        {
            if (leftover is Leftover.Unsent) number++;
            if (Diary.Has(Note.Adopted, leftover.Entry)) continue;
            Diary.Put(Note.Adopted, leftover.Entry, default);
            Adopt(leftover, number);
        }
        foreach (var revocation in new KnownRevocations(context.Host.Journal).ReadFrom(adopt.Space))
        {
            if (Roster.FindReader(KeyId.Parse(revocation.Device)) is { IsIn: true } device && device.Person == revocation.Person.KeyId)
                Replica.Actions.Strike(revocation);
        }
        return new ObjectProtocol.Applied(Replica.Id);
    }

    private void Adopt(Leftover leftover, int number)
    {
        switch (leftover)
        {
            case Leftover.Unsent(_, var transaction):
                Replica.Parts.Outbox.AddWithNumber(transaction, number);
                break;
            case Leftover.RolledBack(var entry, var transaction, var reason):
                // The write is never sent. Its number only sets it apart from others with the same text.
                var plain = PlainWrite.Create(Replica.Own.Device!, Replica.Id, BitConverter.ToUInt32(entry.ToBytes()), JsonText.Write(transaction));
                bool isShown = !GroupTransactions.IsCounterStart(transaction);
                Replica.Parts.Review.Adopt(new(plain.IdIn(Replica.Id), plain, transaction), reason, isShown);
                break;
            case Leftover.Removals(_, var takes):
                foreach (var (person, lost) in takes.Where(take => HasFromUpgrade(KeyId.Parse(take.Person), take.Right)))
                    Replica.Actions.Take(KeyId.Parse(person), lost - 1);
                break;
            case Leftover.Outsider(var outsider):
                // An admission after the first base is a manager's new decision.
                if (Roster.FindMember(outsider) is { } member && !(member.AdmittedAt > Roster.Bases.FirstOrDefault()?.Number))
                    Replica.Parts.Doubts.Add(member);
                break;
        }
    }

    // A device may come a year late, or from a backup. A right that was given after the first base is a manager's new decision.
    private bool HasFromUpgrade(KeyId person, Right right)
    {
        var later = Roster.Line.Skip(Roster.Bases is [var first, ..] ? first.Number : Roster.Line.Count).SelectMany(decision => decision.Rights);
        return Roster.RightOf(person) >= right && !later.Any(change => change.Person == person && change.Before < right);
    }

    private void DeleteNow(UpgradeRecord record)
    {
        try
        {
            (record with { DeleteAt = 0 }).Save(context.Host.Journal);
            context.Host.Setup.OnUpgradeDue?.Invoke();
        }
        catch (JournalException)
        {
            // The next step tries again.
        }
    }

    private static readonly Reject NoItems = Ruling.No("this device does not have the group's items yet");
}
