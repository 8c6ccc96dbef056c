using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Types.Record;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Writes the entries that a snapshot must cover, and that are rare among the steps: late keys, wide merges, moves and removals.</summary>
internal sealed class ExtraContents
{
    private readonly PrivateHistory _history;
    private readonly Dice _dice;
    private readonly DecryptedContents _contents;
    private readonly Epoch _first, _late;

    public ExtraContents(PrivateHistory history, Dice dice)
    {
        (_history, _dice) = (history, dice);
        _contents = new(history.Outer, new(history.Outer, Cast.Ann.Device, Cast.Ann.Person));
        _first = Epoch.Of(Cast.Ann.Device, history.Outer.EntryAt(0).Salt);

        // This epoch has no boxes, so only the owner's recovery phrase opens it.
        var salt = dice.Hash();
        _late = Epoch.Of(Cast.Ann.Person, salt);
        var keys = new EpochKeys(_late.Name, new Dictionary<ContentHash, ContentHash>(), null, [], []);
        history.Forger.Write(Cast.Ann.Person, Log.Frontier, salt, ("keys", keys.ToLiteral()));
    }

    public void Write()
    {
        var on = _dice.OneIn(3) ? Log.VersionOf(Log.Count - 1 - _dice.Next(Math.Min(Log.Count, _dice.Pick(4, 4, 100)))) : Log.FrontierVersion;
        switch (_dice.Next(150))
        {
            case 0: WriteWideMerge(on); break;
            case < 3: WriteContent(Cast.Ann.Person, on, Literal.Map.Of(("moved", _dice.Hash().ToString()))); break;
            case < 10: WriteRemoval(on); break;
            default: WriteOperation(on); break;
        }
    }

    private DagLog Log => _history.Log;

    private void WriteWideMerge(DagVersion on)
    {
        for (int i = 0; i < WideMergeHeads; i++) WriteOperation(on);
        _history.Forger.Write(Cast.Ann.Person, Log.Frontier, _dice.Hash());
    }

    // A member writes while the owner writes and removes her. The owner then admits her again, so that the history keeps its writers.
    private void WriteRemoval(DagVersion on)
    {
        if (_dice.Shuffled([Cast.Bob, .. Cast.Hostile]).FirstOrDefault(user => MayWrite(user.Device, on)) is not { } member) return;
        WriteOperation(member.Device, on);
        WriteOperation(Cast.Ann.Person, on);
        Decide(new AccessChange.Takes(member.Person.Id, Right.Read), [Log.HashOf(Log.Count - 1)]);
        Decide(new AccessChange.GrantRight(member.Person.Id, Right.Write), Log.Frontier);
    }

    private void Decide(AccessChange change, Position on) => _history.Forger.Write(Cast.Ann.Person, on, _dice.Hash(), Forger.PartOf(change));

    private bool MayWrite(MemberSecret key, DagVersion on) => _history.Outer.JudgeFrom(on).Of(key.Id, on) >= Right.Write;

    private void WriteOperation(DagVersion on)
    {
        MemberSecret[] keys = [Cast.Ann.Person, Cast.Ann.Device, Cast.Ann.Device, Cast.Bob.Device, _dice.Pick(Cast.Hostile).Device];
        WriteOperation(_dice.Shuffled(keys).First(key => MayWrite(key, on)), on);
    }

    private void WriteOperation(MemberSecret author, DagVersion on)
    {
        _contents.CatchUp();
        var text = Literal.Map.Of(("do", OperationAt(_contents.At(on))));
        if (_contents.MustNameHeads(on) || _dice.OneIn(4)) text = text.With("on", _contents.HeadsToName(on, author.Id).ToLiteral());
        WriteContent(author, on, text);
    }

    private Literal.Map OperationAt(DagVersion at) => _contents.Object is ReplicatedRecord && _dice.OneIn(12)
        ? RecordPayloads.Set(("attachment", _dice.Next()))
        : RandomOperations.Next(_contents.Object!, at, _dice);

    private void WriteContent(MemberSecret author, DagVersion on, Literal.Map text)
    {
        var (epoch, salt) = (_dice.OneIn(15) ? _late : _first, _dice.Hash());
        string cipher = ContentCipher.Encrypt(JsonText.Write(text), epoch.Seed, _history.Outer.Id, author.Id, salt);
        _history.Forger.Write(author, Log.PositionOf(on), salt, ("content", Literal.Map.Of(("epoch", epoch.Name.ToString()), ("text", cipher))));
    }

    private sealed record Epoch(ContentHash Name, byte[] Seed)
    {
        public static Epoch Of(MemberSecret author, ContentHash salt)
        {
            byte[] seed = author.Derive("seed", salt.ToBytes());
            return new(Keyring.NameOf(seed, author.Id, salt), seed);
        }
    }

    private const int WideMergeHeads = 22;
}
