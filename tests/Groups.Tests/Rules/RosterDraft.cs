using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>A roster that a test extends seal by seal, without nodes. Keys are given by name, and a device's name is its person's with a digit.</summary>
/// <remarks>It starts with the owner Ann, the managers Mia and Max, the writer Bob, the reader Eve, and Mia's link "door" for two writers.</remarks>
internal sealed class RosterDraft
{
    public RosterDraft()
    {
        Roster.Apply(RosterJudge.JudgeCreate(Group, Sign("ann1", new Request.Create(Key("relay"), default, [Card("ann1")]))).JudgedSeal!);
        Seal("ann1", Give("mia", Right.Manage)).Seal("ann1", Give("max", Right.Manage)).Seal("ann1", Give("bob", Right.Write)).Seal("ann1", Give("eve", Right.Read));
        Seal("mia1", Open("door"));
    }

    public static ContentHash Group { get; } = ContentHash.Of("group"u8);

    public Roster Roster { get; } = new();

    public ContentHash Head => Roster.Head.Id;

    public long Time { get; private set; }

    public ChapterPlace Start => ChapterPlace.StartOf(Roster.Present.Id);

    public static KeyId Key(string name) => TestPerson.KeyOf(name);

    public static GroupEntry Sign(string author, EntryBody body) => GroupEntry.Sign(Group, body, TestPerson.SecretOf(author).Signing);

    public static Admission Card(string device, string? person = null) => new(new TestPerson(person ?? device[..^1]).CardOf(device), new byte[Envelope.Bytes]);

    public static Removal.Strike Strike(string device, string? person = null) => Removal.Strike.Of(new TestPerson(person ?? device[..^1]).RevocationOf(Key(device)));

    public Request.Give Give(string person, Right right) => new(Head, Key(person), right, [], [Card(person + "1")]);

    public Request.Card Add(string device, string? person = null) => new(Head, Card(device, person));

    public Request.Open Open(string link, int uses = 2)
    {
        var secret = TestPerson.SecretOf(link);
        return new(Head, secret.Signing.PublicKey, secret.Boxes.Bytes, new(Right.Write, uses, LinksEnd), new byte[Envelope.Bytes]) { ByLink = new byte[SignatureCheck.Bytes] };
    }

    public Request.Join Join(string device, string link = "door") =>
        new(Head, TestPerson.SecretOf(link).Signing.PublicKey, [Card(device)]) { ByLink = new byte[SignatureCheck.Bytes] };

    public Removal.Item Item(string person, Right right = Right.None) =>
        new(Key(person), (right == Right.None ? Roster.FindMember(Key(person))?.Admitted : Roster.FindMember(Key(person))?.Raised) ?? default, right);

    public Removal.Take Take(string person, Right right = Right.None) => new([Item(person, right)]);

    public Request.Base Base(bool isNow = false) => new(Head, ChapterPlace.StartOf(Head), isNow, default, [default]);

    public Request.End End(int format = 1) => new(Head, format);

    public Takeover Takeover(long term, Fork? proof = null, string sealer = "relay") => new(Roster.Head.Number + 1, Head, Time, Start, Key(sealer), term, proof);

    /// <summary>Returns two different seals with one number in the present reign.</summary>
    public Fork RosterFork(int number, string sealer = "relay") =>
        Fork.Of(Sign(sealer, SealOf(default) with { Number = number }), Sign(sealer, SealOf(Head) with { Number = number }))!;

    /// <summary>Returns two different seals of the present chapter, which follow the same ones.</summary>
    public Fork ChapterFork(int agreed)
    {
        var after = agreed == 0 ? Start : Start with { Count = agreed };
        return Fork.Of(Sign("relay", new ChapterSeal(after, Head, default)), Sign("relay", new ChapterSeal(after, Head, Head)))!;
    }

    public RosterSeal SealOf(ContentHash request) => new(Roster.Head.Number + 1, Head, Time, null, Roster.Reigns[^1].Id, request);

    /// <summary>Returns the block that the sealer would write. A takeover is its own seal.</summary>
    public Block BlockOf(string author, EntryBody body, Func<RosterSeal, RosterSeal>? change = null, string sealer = "relay")
    {
        var request = Sign(author, body);
        if (body is Takeover) return Block.Of(request, []);
        var seal = SealOf(request.Id) with { Ending = RosterJudge.Judge(Roster, request, Time).JudgedSeal is { EndsChapter: true } ? Start : null };
        return Block.Of(Sign(sealer, change?.Invoke(seal) ?? seal), [request]);
    }

    public RosterDraft Seal(string author, EntryBody body)
    {
        var ruling = RosterJudge.JudgeBlock(Roster, BlockOf(author, body));
        Roster.Apply(ruling.JudgedSeal ?? throw new InvalidOperationException(ruling.Why.Detail));
        return this;
    }

    public RosterDraft Refuse(string author, EntryBody body, string reason) => Refuse(BlockOf(author, body), reason);

    public RosterDraft Refuse(Block block, string reason)
    {
        Assert.Contains(reason, RosterJudge.JudgeBlock(Roster, block).Why.Detail ?? "it counts", StringComparison.Ordinal);
        return this;
    }

    /// <summary>Checks the readers that the newest seal has put out, and that it has ended the chapter.</summary>
    public void PutsOut(params string[] readers)
    {
        Assert.Equal(readers.Order(), Roster.ReadersAt(Roster.Head.Number - 1).Where(reader => !reader.IsIn).Select(reader => TestPerson.NameOf(reader.Key)).Order());
        Assert.Equal(Head, Roster.Present.Id);
    }

    public RosterDraft Expire()
    {
        Time = LinksEnd;
        return this;
    }

    public RosterDraft Repeat(int times, Action<int> step)
    {
        for (int i = 0; i < times; i++) step(i);
        return this;
    }

    private const long LinksEnd = 1_000;
}
