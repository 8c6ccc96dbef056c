using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;
using static Hhs.Simulation.Tests.Peers.Ruled.TownRules;
using Operation = (string Map, Hhs.Model.Json.Literal.Map Payload);

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>Draws the transactions of one device. There are few keys and little time, so that transactions often conflict.</summary>
internal sealed class TownOperations(Town town, TownPeer device, Random random)
{
    private readonly string _me = device.Person.Id, _post = random.Pick(PostKeys);
    private readonly string _other = random.Pick([.. town.Devices.Select(other => other.Person.Id).Where(person => person != device.Person.Id)]);
    private readonly int _minutes = random.Pick([30, 60, 120]);

    /// <summary>Returns a transaction of the real app. The rules allow it in some states.</summary>
    public Literal.Map Usual() => random.Next(14) switch
    {
        < 5 => Payment(_minutes),
        5 => Transact(Put(Accounts, _other, Account(OpeningMinutes))),
        6 => SpacePayloads.Transact([SpacePayloads.Condition(Posts, "absent", $"{_post}/")], [Put(Posts, _post, Post(_me))], isReviewed: true),
        7 => Transact(Put(Posts, _post, Post(_me).With("via", device.Invitation is { } link ? link : TownJudge.Null))),
        8 => Transact(Put(Posts, _post, Post(_me).With("replyTo", random.Pick(PostKeys)))),
        9 => Transact(Update(Posts, _post, "text", Text())),
        10 or 11 => Transact(Delete(Posts, _post)),
        12 => Transact(Put(Moderators, _other, Literal.Map.Empty)),
        _ => Transact(Delete(Moderators, _other)),
    };

    public Literal.Map Payment(int minutes) => Transact(Add(_me, -minutes), Add(_other, minutes));

    /// <summary>Returns a transaction that tries to break a rule.</summary>
    public Literal.Map Forbidden() => Transact(random.Pick<Operation[]>(
    [
        [Add(_other, -_minutes), Add(_me, _minutes)],
        [Add(_me, _minutes)],
        [Add(_me, -_minutes)],
        [Add(_me, -300), Add(_other, 300)],
        [Add(_me, -150), Add(_other, 150)],
        [Put(Accounts, "nobody", Account(random.Pick([OpeningMinutes, 500])))],
        [Delete(Accounts, random.Pick([_me, _other]))],
        [Delete(Accounts, _me), Put(Accounts, _me, Account(500))],
        [Update(Accounts, _me, "Minutes", 500)],
        [Update(Accounts, _me, "minutes", random.Pick<Literal>([119.5, "500", TownJudge.Null]))],
        [Put(Moderators, _me, Literal.Map.Empty), Delete(Posts, _post)],
        [Delete(Moderators, random.Pick([_me, _other]))],
        [Put(Posts, _post, Post(_other))],
        [Put(Posts, "spelling", Post(_me).With("By", _other))],
        [Put(Posts, "unsigned", Post(_me).Without(random.Pick(["by", "text"])))],
        [Put(Posts, "reply", Post(_me).With("replyTo", "gone"))],
        [Put(Posts, "guest", Post(_me).With("via", random.Pick(town.Devices).Invitation ?? _me))],
        [Update(Posts, _post, "text", Text())],
        [Update(Posts, _post, random.Pick(["by", "By"]), random.Pick([_me, _other]))],
        [Delete(Posts, _post)],
        [Delete(Posts, _post), Put(Posts, _post, Post(_me))],
    ]));

    /// <summary>Returns a payload that is valid in a space without rules, and would get around them here.</summary>
    public Literal.Map Foreign() => random.Next(2) == 0
        ? SpacePayloads.Op(Accounts, Add(_me, _minutes).Payload)
        : Transact(Add(_other, -_minutes), Add(_me, _minutes)).With("author", _other);

    /// <summary>Returns a post that the rules allow in every state.</summary>
    public Literal.Map NewPost(string key) => Transact(Put(Posts, key, Post(_me)));

    /// <summary>Returns the owner's first transaction. It opens the accounts, and makes the cheater a moderator.</summary>
    public Literal.Map Opening() => Transact(
    [
        .. town.Devices.Take(Town.Founding.Length).Select(member => Put(Accounts, member.Person.Id, Account(OpeningMinutes))),
        Put(Moderators, town.Devices[1].Person.Id, Literal.Map.Empty),
        Put(Posts, _post, Post(_me)),
    ]);

    private Literal.Map Transact(params Operation[] operations) => SpacePayloads.Transact([], operations, isReviewed: random.Next(4) > 0);

    private Literal.Map Post(string by) => Literal.Map.Of(("by", by), ("text", Text()));

    private string Text() => $"{Secret} {random.Next(1000)}";

    private static Literal.Map Account(int minutes) => Literal.Map.Of(("minutes", minutes));

    private static Operation Put(string map, string key, Literal.Map item) => (map, RuledPayloads.Put(key, item));

    private static Operation Delete(string map, string key) => (map, RuledPayloads.Delete(key));

    private static Operation Update(string map, string key, string name, Literal value) => (map, RuledPayloads.Update(key, Literal.Map.Of((name, value))));

    private static Operation Add(string account, int minutes) => (Accounts, RuledPayloads.Increment(account, Account(minutes)));

    /// <summary>Each post begins with this text.</summary>
    public const string Secret = "Only for members";

    private static readonly string[] PostKeys = ["x", "y", "z"];
}
