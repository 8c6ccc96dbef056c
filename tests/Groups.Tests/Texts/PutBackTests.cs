using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Text;
using static Hhs.Groups.Tests.Texts.Minutes;

namespace Hhs.Groups.Tests.Texts;

/// <summary>Ann takes a change back, but an edit of Bob is sealed first. The text is too long for a condition.</summary>
public sealed class PutBackTests
{
    private static readonly string Long = new('語', 50_000);
    private readonly Typist _ann, _bob;

    public PutBackTests()
    {
        var (start, order, random) = (With(Long), new List<GroupWrite>(), new Random(1));
        (_ann, _bob) = (new("ann", start, order, random), new("bob", start, order, random));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void The_revert_of_an_addition_does_not_remove_a_concurrent_edit(bool isTyping)
    {
        Assert.NotNull(_ann.Write(new FeedRevert([FeedChange.Of(new(Map, Key), null, _ann.View.Final, [])])));
        if (isTyping) _bob.Type(new TextSplice(0, 0, ">"));
        else _bob.Write(Set("title", "Roof"));

        _bob.Sync();
        _ann.Sync();

        Assert.NotNull(_ann.View.Final[Map]![Key]);
        Assert.Single(_ann.Review);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_deleted_passage_that_two_members_put_back_returns_once(bool hasSeenOther)
    {
        var before = _ann.View.Final;
        _ann.Type(new TextSplice(1, 3, ""));
        _ann.Sync();
        _bob.Sync();
        var revert = new FeedRevert([FeedChange.Of(new(Map, Key), before, _ann.View.Final, [])]);

        _ann.Write(revert);
        _ann.CatchUp();
        _ann.Type(new TextSplice(0, 0, ">"));
        _ann.Sync();
        if (hasSeenOther) _bob.Sync();
        _bob.Write(revert);
        _bob.Sync();

        Assert.Equal(1 + Long.Length, _bob.Present.Length);
    }

    [Fact]
    public void An_undone_item_with_the_longest_key_can_be_put_back()
    {
        string key = new('k', 127);
        _ann.Write(GroupPayloads.Put(key, Literal.Map.Of(("title", "Roof"))));
        _ann.Sync();
        var entry = new UndoneEntry(UndoneKind.Item, Map, key, Literal.Map.Of(("title", "Door")));
        var write = new GroupWrite(_ann.View.NewVersion(), default, Number: 0, entry.ToTransaction(_ann.View.Final[Map]![key]), "ann", null, IsOwn: true);
        _ann.View.AddToReview(write, EntryJudge.Refusal(entry.Reason));

        Assert.Single(_ann.Review);
        Assert.True(_ann.Resolve(write.Id, "retry"));
        Assert.Equal(entry.Value, _ann.View.Shown[Map]![key]);
    }

    [Fact]
    public void Putting_an_undone_item_back_keeps_concurrent_edits()
    {
        var entry = new UndoneEntry(UndoneKind.Item, Map, Key, Literal.Map.Of((Field, Long + "!")));
        var write = new GroupWrite(_ann.View.NewVersion(), default, Number: 0, entry.ToTransaction(_ann.View.Final[Map]![Key]), "ann", null, IsOwn: true);
        _ann.View.AddToReview(write, EntryJudge.Refusal(entry.Reason));

        Assert.True(_ann.Resolve(write.Id, "retry"));
        _bob.Type(new TextSplice(0, 0, ">"));
        _bob.Write(Set("title", "Roof"));
        _bob.Sync();
        _ann.Sync();

        Assert.Equal(Literal.Map.Of((Field, $">{Long}!"), ("title", "Roof")), _ann.View.Final[Map]![Key]);
    }
}
