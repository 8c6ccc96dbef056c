using Hhs.Model;
using static Hhs.Groups.Tests.RosterDraft;

namespace Hhs.Groups.Tests;

/// <summary>Each rule of the roster's judges, on the members of <see cref="RosterDraft"/>.</summary>
public sealed class RosterRuleTests
{
    public static TheoryData<string> Names => [.. Rules.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_roster_keeps_the_rule(string rule) => Rules[rule](new());

    private static readonly Dictionary<string, Action<RosterDraft>> Rules = new()
    {
        ["A founder's device signs the first entry"] = _ =>
            Assert.Null(RosterJudge.JudgeCreate(Group, Sign("eve1", new Request.Create(Key("relay"), default, [Card("ann1")]))).JudgedSeal),
        ["Only the sealer seals"] = d => d.Refuse(d.BlockOf("mia1", d.End(), sealer: "ann1"), "only the group's sealer"),
        ["A seal follows the newest seal"] = d => d.Refuse(d.BlockOf("mia1", d.End(), seal => seal with { After = Group }), "does not follow"),
        ["A seal has the next number"] = d => d.Refuse(d.BlockOf("mia1", d.End(), seal => seal with { Number = 9 }), "does not follow"),
        ["A seal names its reign"] = d => d.Refuse(d.BlockOf("mia1", d.End(), seal => seal with { Reign = d.Head }), "another takeover"),
        ["An ending seal names a last seal"] = d => d.Refuse(d.BlockOf("mia1", d.End(), seal => seal with { Ending = null }), "last seal"),
        ["No other seal names a last seal"] = d => d.Refuse(d.BlockOf("mia1", d.Base(), seal => seal with { Ending = d.Start }), "last seal"),
        ["A request names the line"] = d => d.Refuse("mia1", d.End() with { At = default }, "another chapter"),
        ["A request names the present chapter"] = d => d.Seal("mia1", d.End()).Refuse("mia1", d.End() with { At = Group }, "another chapter"),

        ["A writer admits nobody"] = d => d.Refuse("bob1", d.Give("cat", Right.Read), "only a manager"),
        ["A manager appoints no manager"] = d => d.Refuse("mia1", d.Give("bob", Right.Manage), "only an owner"),
        ["Only a phrase appoints an owner"] = d => d.Refuse("ann1", d.Give("bob", Right.Own), "phrase").Seal("ann", d.Give("bob", Right.Own)),
        ["A grant counts once"] = d => d.Refuse("ann1", d.Give("bob", Right.Write), "already"),
        ["An admission needs a card"] = d => d.Refuse("ann1", d.Give("cat", Right.Read) with { Cards = [] }, "needs the card"),
        ["Only an admission names links"] = d => d.Refuse("ann1", d.Give("eve", Right.Write) with { Links = [Key("door")] }, "only an admission"),
        ["A removed device has no power"] = d => d.Seal("mia1", Strike("mia1")).Refuse("mia1", d.End(), "only a manager"),

        ["A member brings only her own cards"] = d => d.Refuse("bob1", d.Add("eve2"), "only a manager").Seal("eve1", d.Add("eve2")).Seal("eve", d.Add("eve3")),
        ["A card is a member's"] = d => d.Seal("ann1", d.Take("eve")).Refuse("ann1", d.Add("eve2"), "no member"),
        ["A card counts once"] = d => d.Refuse("ann1", d.Add("eve1"), "already"),
        ["A struck device never comes in"] = d => d.Seal("eve1", Strike("eve2")).Refuse("ann1", d.Add("eve2"), "for ever"),
        ["A device has one person"] = d => d.Seal("ann1", d.Take("eve")).Refuse("bob1", d.Add("eve1", "bob"), "in use"),
        ["A person is no device"] = d => d.Refuse("bob1", d.Add("eve", "bob"), "that of a person"),
        ["A device is no person"] = d => d.Refuse("ann1", d.Give("eve1", Right.Read), "that of a device"),
        ["A card has usable keys"] = d =>
            d.Refuse("bob1", new Request.Card(d.Head, Card("bob2") with { Card = Card("bob2").Card with { Boxes = new byte[BoxKeyRules.Bytes] } }), "unusable"),

        ["A writer opens no link"] = d => d.Refuse("bob1", d.Open("gate"), "only a manager"),
        ["A link is opened once"] = d => d.Seal("mia1", new Removal.Close(Key("door"))).Refuse("mia1", d.Open("door"), "in use"),
        ["A person is no link"] = d => d.Refuse("mia1", d.Open("bob"), "in use"),
        ["A link has usable keys"] = d => d.Refuse("mia1", d.Open("gate") with { Boxes = new byte[BoxKeyRules.Bytes] }, "unusable"),
        ["A guest joins with her own card"] = d => d.Refuse("eve1", d.Join("cat1"), "device of its card"),
        ["A guest needs a link"] = d => d.Refuse("cat1", d.Join("cat1", "bob1"), "no such invitation"),
        ["A link has its uses"] = d => d.Seal("cat1", d.Join("cat1")).Seal("eve1", d.Join("eve1")).Refuse("gus1", d.Join("gus1"), "used up"),
        ["A link expires"] = d => d.Expire().Refuse("cat1", d.Join("cat1"), "expired"),
        ["A closed link admits nobody"] = d => d.Seal("max1", new Removal.Close(Key("door"))).Refuse("cat1", d.Join("cat1"), "closed"),
        ["An old link undoes no removal"] = d =>
            d.Seal("ann1", d.Take("eve")).Refuse("eve1", d.Join("eve1"), "older").Seal("ann1", d.Open("gate")).Seal("eve1", d.Join("eve1", "gate")),
        ["A link lowers no right"] = d => d.Refuse("max1", d.Join("max1"), "a member already"),
        ["A member joins only from inside"] = d => d.Refuse("eve2", d.Join("eve2"), "only from a device that is in"),
        ["A used link closes with the chapter"] = d => d.Seal("cat1", d.Join("cat1")).Seal("gus1", d.Join("gus1")).Seal("ann1", d.End()).PutsOut("door"),
        ["An expired link closes with the chapter"] = d => d.Expire().Seal("ann1", d.End()).PutsOut("door"),

        ["A writer removes only herself"] = d => d.Refuse("bob1", d.Take("eve"), "only a manager").Seal("bob1", d.Take("bob")).PutsOut("bob1"),
        ["A manager removes no manager"] = d => d.Refuse("mia1", d.Take("max"), "only an owner"),
        ["Only a phrase removes an owner"] = d =>
            d.Seal("ann", d.Give("bob", Right.Own)).Refuse("ann1", d.Take("bob"), "phrase").Refuse("bob1", d.Take("bob"), "phrase").Seal("ann", d.Take("bob")),
        ["One owner remains"] = d => d.Refuse("ann", d.Take("ann"), "one owner"),
        ["One owner remains of several in one removal"] = d =>
            Assert.Equal(1, d.Seal("ann", d.Give("bob", Right.Own)).Seal("ann", new Removal.Take([d.Item("ann"), d.Item("bob")])).Roster.OwnerCount),
        ["A removal lowers a right"] = d => d.Refuse("ann1", d.Take("bob", Right.Write), "no higher right"),
        ["A removal applies the items that count"] = d => d.Seal("mia1", new Removal.Take([d.Item("max"), d.Item("eve")])).PutsOut("eve1"),
        ["A late removal spares a new admission"] = d => Later(d.Take("eve"), old => d.Seal("ann1", old).Seal("ann1", d.Give("eve", Right.Read)).Refuse("mia1", old, "again")),
        ["A late removal spares no promotion"] = d => Later(d.Take("eve"), old => d.Seal("ann1", d.Give("eve", Right.Write)).Seal("mia1", old)),
        ["A late demotion spares a promotion"] = d => Later(d.Take("bob", Right.Read), old => d.Seal("ann1", d.Give("bob", Right.Manage)).Refuse("ann1", old, "again")),
        ["A removal never gets stale"] = d => Later(d.Take("eve"), old => d.Seal("ann1", d.End()).Seal("ann1", old).PutsOut("eve1")),
        ["A demotion closes the links that she opened"] = d => d.Seal("ann1", d.Take("mia", Right.Write)).PutsOut("door"),
        ["A removal closes the link that she joined by"] = d => d.Seal("cat1", d.Join("cat1")).Seal("ann1", d.Take("cat")).PutsOut("cat1", "door"),

        ["A strike closes her links"] = d => d.Seal("eve1", Strike("mia1")).PutsOut("mia1", "door"),
        ["A stranger strikes nothing"] = d => d.Refuse("cat1", Strike("eve1"), "only a member"),
        ["A strike is a member's"] = d => d.Seal("ann1", d.Take("eve")).Refuse("ann1", Strike("eve2"), "no member"),
        ["A strike counts once"] = d => d.Seal("eve1", Strike("eve2")).Refuse("bob1", Strike("eve2"), "already"),
        ["A strike spares another's device and the chapter"] = d => Assert.Single(d.Seal("eve1", Strike("bob1", "eve")).Seal("bob1", d.Add("bob2")).Roster.Chapters),
        ["A writer closes no link"] = d => d.Refuse("bob1", new Removal.Close(Key("door")), "only a manager"),
        ["Closing ends the chapter"] = d => d.Seal("max1", new Removal.Close(Key("door"))).PutsOut("door"),
        ["A link is closed once"] = d => Later(new Removal.Close(Key("door")), old => d.Seal("max1", old).Refuse("max1", old, "not open")),
        ["Only a link is closed"] = d => d.Refuse("mia1", new Removal.Close(Key("ann1")), "not open"),

        ["A writer writes no base"] = d => d.Refuse("bob1", d.Base(), "only a manager"),
        ["Only an owner forgets at once"] = d => d.Refuse("mia1", d.Base(isNow: true), "only an owner").Seal("ann1", d.Base(isNow: true)),
        ["Of racing bases one counts"] = d => Later(d.Base(), old => d.Seal("mia1", old).Refuse("max1", old, "meanwhile").Seal("max1", d.Base())),
        ["A stranger contests nothing"] = d => d.Seal("mia1", d.Base()).Refuse("cat1", new Request.Contest(d.Head, 6), "only a member"),
        ["A contest names a base"] = d => d.Refuse("eve1", new Request.Contest(d.Head, 5), "no such base"),
        ["A contest knows its base"] = d => d.Seal("mia1", d.Base()).Refuse("eve1", new Request.Contest(Group, 6), "older"),
        ["Each key of a person may contest"] = d =>
            d.Seal("mia1", d.Base()).Seal("eve1", new Request.Contest(d.Head, 6)).Seal("eve", new Request.Contest(d.Head, 6)),
        ["A key contests once"] = d =>
            d.Seal("mia1", d.Base()).Seal("eve1", new Request.Contest(d.Head, 6)).Refuse("eve1", new Request.Contest(d.Head, 6), "already"),
        ["A writer ends no chapter"] = d => d.Refuse("bob1", d.End(), "only a manager"),
        ["Only an owner's phrase raises the format"] = d =>
            d.Refuse("mia", d.End(2), "only an owner").Refuse("ann1", d.End(2), "phrase").Seal("ann", d.End(2)).Refuse("ann1", d.End(1), "only rises"),

        ["Only an owner's phrase takes over"] = d => d.Refuse("mia", d.Takeover(1), "phrase").Refuse("ann1", d.Takeover(1), "phrase").Seal("ann", d.Takeover(1)).PutsOut(),
        ["A takeover raises the term"] = d => d.Refuse("ann", d.Takeover(0), "raises the term"),
        ["Only an owner repairs"] = d => d.Refuse("mia1", d.Takeover(0, d.RosterFork(3)), "an owner's").Seal("ann1", d.Takeover(0, d.RosterFork(3))),
        ["A repair keeps the sealer"] = d => d.Refuse("ann1", d.Takeover(0, d.RosterFork(3), sealer: "ann1"), "phrase"),
        ["A repair keeps the term"] = d => d.Refuse("ann1", d.Takeover(1, d.RosterFork(3)), "keeps the term"),
        ["A repair leaves the term's id"] = d => Assert.Equal((0, Group), d.Seal("ann1", d.Takeover(0, d.RosterFork(3))).Roster.Term),
        ["A repair needs the sealer's fork"] = d => d.Refuse("ann1", d.Takeover(0, d.RosterFork(3, sealer: "ann1")), "not in the present reign"),
        ["A roster's fork serves once"] = d => Later(d.RosterFork(3), old => d.Seal("ann1", d.Takeover(0, old)).Refuse("ann1", d.Takeover(0, old), "repaired already")),
        ["A chapter's fork serves once"] = d => Later(d.ChapterFork(0), old => d.Seal("ann1", d.Takeover(0, old)).Refuse("ann1", d.Takeover(0, old), "repaired already")),
        ["A repair's fork is in its line"] = d => Later(new RosterDraft(), other => d.Refuse("ann1", d.Takeover(0, other.Seal("ann1", d.End()).ChapterFork(0)), "another line")),
        ["A repair keeps the roster before its fork"] = d => d.Refuse("ann1", d.Takeover(0, d.RosterFork(7)), "must not undo"),
        ["A repair keeps the chapter before its fork"] = d => d.Refuse("ann1", d.Takeover(0, d.ChapterFork(1)), "must not undo"),
        ["Two sealers make no fork"] = d => Assert.Null(Fork.Of(Sign("relay", d.SealOf(Group)), Sign("ann1", d.SealOf(d.Head)))),
        ["Two reigns make no fork"] = d => Assert.Null(Fork.Of(Sign("relay", d.SealOf(Group)), Sign("relay", d.SealOf(Group) with { Reign = d.Head }))),
        ["A last seal that omits one makes a fork"] = d =>
            Assert.NotNull(Fork.Of(d.BlockOf("ann1", d.End()).Seal, Sign("relay", new ChapterSeal(d.Start, d.Head, default)))),
    };

    private static void Later<T>(T made, Action<T> use) => use(made);
}
