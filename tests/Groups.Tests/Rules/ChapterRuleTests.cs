using Hhs.Model;
using Hhs.Model.Hashing;
using static Hhs.Groups.Tests.RosterDraft;

namespace Hhs.Groups.Tests;

/// <summary>The rules by which a node admits a chapter's block, on the members of <see cref="RosterDraft"/>.</summary>
public sealed class ChapterRuleTests
{
    private readonly RosterDraft _draft = new();
    private readonly ChapterLog _log = new(new MemoryGroupStore(), Group, Group, "chapter");

    [Fact]
    public void Only_the_chapters_sealer_seals() => Refuse(BlockOf([Write("bob1")], sealer: "ann1"), "only the chapter's sealer");

    [Fact]
    public void A_seal_follows_the_newest_seal()
    {
        var rival = BlockOf([Write("ann1")]);
        Append(Write("bob1"));
        Refuse(rival, "newest seal");
    }

    [Fact]
    public void A_chapter_takes_no_block_after_its_last_seal()
    {
        var late = BlockOf([Write("bob1")]);
        _draft.Seal("ann1", _draft.End());
        Refuse(late, "has ended");
    }

    [Fact]
    public void A_seal_names_a_roster_seal_of_its_chapter()
    {
        _draft.Roster.Apply(RosterJudge.JudgeBlock(_draft.Roster, _draft.BlockOf("ann1", _draft.End(), seal => seal with { Ending = new(Group, 5, default) })).JudgedSeal!);
        Refuse(BlockOf([Write("bob1")]), "no present roster seal");
    }

    [Fact]
    public void A_seal_names_no_older_roster_seal_than_the_previous_one()
    {
        Append(Write("bob1"));
        Refuse(BlockOf([Write("ann1")], at: Group), "no present roster seal");
    }

    [Fact]
    public void An_entry_counts_only_in_its_chapter() =>
        Refuse(BlockOf([Sign("bob1", new ChapterEntry.Transaction(_draft.Head, Group, default, default))]), "not of this chapter");

    [Theory]
    [InlineData("eve1", "may not write")]
    [InlineData("cat1", "no device")]
    [InlineData("ann", "no device")]
    [InlineData("door", "no device")]
    public void Only_a_writers_device_writes(string author, string reason) => Refuse(BlockOf([Write(author)]), reason);

    [Fact]
    public void A_write_has_the_rights_at_its_seal()
    {
        var before = _draft.Head;
        _draft.Seal("ann1", _draft.Give("eve", Right.Write));
        Refuse(BlockOf([Write("eve1")], at: before), "may not write");
        Append(Write("eve1"));
    }

    [Fact]
    public void A_sealer_cannot_skip_or_repeat_a_devices_write()
    {
        var first = Write("bob1");
        Refuse(BlockOf([Write("bob1", after: first.Id)]), "does not follow its device");
        Refuse(BlockOf([first, first]), "does not follow its device");
    }

    [Fact]
    public void A_person_writes_one_key()
    {
        _draft.Seal("eve1", _draft.Add("eve2"));
        Append(KeyBy("eve1"));
        Refuse(BlockOf([KeyBy("eve2")]), "one key");
    }

    [Fact]
    public void A_key_has_a_box_for_each_reader_at_the_chapters_beginning() => Refuse(BlockOf([KeyBy("eve1", boxes: 2)]), "one box for each");

    [Fact]
    public void A_member_welcomes_only_her_own_devices()
    {
        _draft.Seal("eve1", _draft.Add("eve2"));
        Refuse(BlockOf([Welcome("bob1", "eve2")]), "only a manager");
        Append(Welcome("eve1", "eve2"), Welcome("mia1", "eve2"));
    }

    [Fact]
    public void A_welcome_is_for_a_reader() => Refuse(BlockOf([Welcome("mia1", "cat1")]), "not in");

    [Fact]
    public void A_device_welcomes_a_reader_once() => Refuse(BlockOf([Welcome("mia1", "eve1"), Welcome("mia1", "eve1")]), "once");

    [Fact]
    public void A_welcome_has_no_seed_from_before_the_readers_base()
    {
        _draft.Seal("ann1", _draft.End()).Seal("ann1", _draft.Base()).Seal("ann1", _draft.End()).Seal("ann1", _draft.Give("cat", Right.Read));
        var (roster, claims) = (_draft.Roster, new ChapterClaims());
        Assert.Null(claims.WhyNot(Welcome("mia1", "cat1", seeds: 2), roster, roster.Head.Number));
        Assert.NotNull(claims.WhyNot(Welcome("mia1", "cat1", seeds: 3), roster, roster.Head.Number));
    }

    [Fact]
    public void A_key_with_one_false_box_is_false_for_every_reader()
    {
        var (boxes, seed) = (BoxesFor("ann1", "bob1"), Group.ToBytes());
        var key = boxes.TryCreate(seed)!;
        var partial = key with { Boxes = (byte[])[.. key.Boxes.Span[..GroupCrypto.KeyBytes], .. seed] };
        Assert.Equal(seed, boxes.Open(partial, 0, TestPerson.SecretOf("ann1").Derive("x25519")));
        Assert.Equal((true, false), (boxes.IsTrue(key, seed), boxes.IsTrue(partial, seed)));
    }

    [Fact]
    public void Zeros_are_no_seed_because_a_welcome_uses_them_for_an_empty_chapter()
    {
        var (boxes, zeros) = (BoxesFor("ann1"), new byte[GroupCrypto.KeyBytes]);
        Assert.False(boxes.IsTrue(boxes.TryCreate(zeros)!, zeros));
    }

    private static KeyBoxes BoxesFor(params string[] readers) =>
        new(Group, [.. readers.SelectMany(reader => TestPerson.SecretOf(reader).Boxes.Bytes[..GroupCrypto.KeyBytes])], KeyBoxes.MultiplyNow);

    private static GroupEntry Write(string author, ContentHash? after = null) => Sign(author, new ChapterEntry.Transaction(Group, after ?? Group, default, default));

    private static GroupEntry KeyBy(string author, int boxes = 1) =>
        Sign(author, new ChapterEntry.Key(Group, TestPerson.SecretOf(author).Boxes.Bytes.AsMemory(0, GroupCrypto.KeyBytes), new byte[boxes * GroupCrypto.KeyBytes]));

    private GroupEntry Welcome(string author, string reader, int seeds = 1) =>
        Sign(author, new ChapterEntry.Welcome(_draft.Start.ChapterId, Key(reader), new byte[Envelope.Bytes + (seeds * GroupCrypto.KeyBytes)]));

    private Block BlockOf(GroupEntry[] entries, string sealer = "relay", ContentHash? at = null) =>
        Block.Of(Sign(sealer, new ChapterSeal(_log.Tip, at ?? _draft.Head, ChapterSeal.OrderOf(entries))), entries);

    private void Append(params GroupEntry[] entries)
    {
        Assert.Null(_log.WhyNot(BlockOf(entries), _draft.Roster, _draft.Roster.Chapters[0]));
        _log.Append(BlockOf(entries), _draft.Roster);
    }

    private void Refuse(Block block, string reason) =>
        Assert.Contains(reason, _log.WhyNot(block, _draft.Roster, _draft.Roster.Chapters[0])?.Detail ?? "it counts", StringComparison.Ordinal);
}
