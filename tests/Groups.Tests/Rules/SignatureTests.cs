using Hhs.Model;
using static Hhs.Groups.Tests.RosterDraft;

namespace Hhs.Groups.Tests;

/// <summary>An entry counts as signed only with all the signatures inside it.</summary>
public sealed class SignatureTests
{
    private readonly RosterDraft _draft = new();

    [Fact]
    public void A_card_needs_the_signatures_of_its_person_and_its_device()
    {
        var card = Card("bob2").Card;
        ReaderCard[] cards = [card, card with { ByPerson = card.ByDevice }, card with { ByDevice = card.ByPerson }, card with { Boxes = Card("eve1").Card.Boxes }];
        Assert.Equal([true, false, false, false], cards.Select(each => Sign("ann1", new Request.Card(_draft.Head, Card("bob2") with { Card = each })).IsSigned));
    }

    [Fact]
    public void A_strike_needs_its_persons_signature()
    {
        Assert.True(Sign("eve1", Strike("bob1")).IsSigned);
        Assert.False(Sign("eve1", Strike("bob2") with { Device = Key("bob1") }).IsSigned);
    }

    [Fact]
    public void A_links_signature_serves_only_its_author_and_her_cards()
    {
        var join = (Request.Join)_draft.Join("cat1").SignedBy(TestPerson.SecretOf("door").Signing, Group, Key("cat1"));
        Assert.True(Sign("cat1", join).IsSigned);
        Assert.False(Sign("gus1", join).IsSigned);
        Assert.False(Sign("cat1", join with { Cards = [Card("cat1", "eve")] }).IsSigned);
    }

    [Fact]
    public void A_repair_needs_the_sealers_signature_on_both_seals()
    {
        var fork = _draft.RosterFork(3);
        Assert.True(Sign("ann1", _draft.Takeover(0, fork)).IsSigned);
        Assert.False(Sign("ann1", _draft.Takeover(0, fork with { Other = Forgery.Of(Group, fork.Other.Body, Key("relay")) })).IsSigned);
    }

    [Fact]
    public void An_entry_of_one_group_is_not_signed_in_another() => Assert.False(GroupEntry.ReadStored(_draft.Head, Sign("ann1", _draft.Take("eve")).Bytes).IsSigned);

    [Fact]
    public void A_block_has_exactly_the_entries_that_its_seal_names()
    {
        var (end, write) = (_draft.BlockOf("ann1", _draft.End()), Sign("bob1", new ChapterEntry.Transaction(Group, Group, default, default)));
        var seal = Sign("relay", new ChapterSeal(_draft.Start, _draft.Head, ChapterSeal.OrderOf([write])));
        Block[] blocks = [end, Block.Of(end.Seal, [Sign("ann1", _draft.Give("cat", Right.Read))]), Block.Of(seal, [write]), Block.Of(seal, [write, write])];
        Assert.Equal([true, false, true, false], blocks.Select(block => Block.TryRead(Group, block.Bytes, out _) is not null));
    }
}
