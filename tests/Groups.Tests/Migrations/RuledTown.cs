using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Space;

namespace Hhs.Groups.Tests.Migrations;

/// <summary>A forum and a time bank. Olga owns and seals it, Max manages, and Ann and Eve write. Each has 120 minutes, and Eve is a moderator.</summary>
internal sealed class RuledTown
{
    private readonly Literal.Map _create;
    private readonly List<RuledDevice> _devices = [];
    private readonly int _seed;

    public RuledTown(int seed = 0, string rules = Rules)
    {
        var (owner, laptop) = (Secret("olga"), Secret("olga's laptop"));
        _seed = seed;
        _create = PrivateWriter.Create(Create("town", rules), laptop, [Owner.Create(owner)], Card.Create(owner, laptop), new byte[32]);
        (Olga, Max, Ann, Eve) = (Device("olga", "olga's laptop"), Device("max", "max's phone"), Device("ann", "ann's phone"), Device("eve", "eve's phone"));
        Olga.Decide(new AccessChange.GrantRight(Max.Me, Right.Manage), new AccessChange.GrantRight(Ann.Me, Right.Write), new AccessChange.GrantRight(Eve.Me, Right.Write),
            new AccessChange.AddDevice(Max.Card), new AccessChange.AddDevice(Ann.Card), new AccessChange.AddDevice(Eve.Card));
        if (rules == Rules) Olga.Transact([.. _devices.Select(each => Put("Accounts", each.Me, ("minutes", 120))), Put("Moderators", Eve.Me)]);
        Olga.Seal();
        Sync();
    }

    public RuledDevice Olga { get; }

    public RuledDevice Max { get; }

    public RuledDevice Ann { get; }

    public RuledDevice Eve { get; }

    /// <summary>Makes a device that has only the first entry. It is no member yet, unless it is an owner's own key.</summary>
    public RuledDevice Device(string person, string device)
    {
        _devices.Add(new(Secret(person), Secret(device), _create, (_seed * 100) + _devices.Count));
        return _devices[^1];
    }

    /// <summary>Appoints a sealer with Olga's recovery phrase, on all that her laptop has.</summary>
    public ContentHash Appoint(RuledDevice sealer)
    {
        var phrase = Device("olga", "olga");
        phrase.Hear(Olga);
        var entry = phrase.Write(Appointment(sealer.Id));
        Olga.Hear(phrase);
        return entry;
    }

    /// <summary>Gives every device all entries. Those that can read them must agree on the order and the verdicts, also after a restart.</summary>
    public void Sync()
    {
        Olga.Hear([.. _devices]);
        Olga.DistributeKeys();
        foreach (var device in _devices) device.Hear(Olga);
        foreach (var other in new[] { Max.Settled, Ann.Settled, Olga.Reload() }) Assert.Equal(Outcomes(Olga.Settled), Outcomes(other));

        static object[] Outcomes(Settlement settled) => [.. settled.Order.Select(entry => (entry, settled.VerdictOf(entry), settled.IsFinal(entry)))];
    }

    public static MemberSecret Secret(string name) => new(SecretKey.FromSeed(ContentHash.Of(Encoding.UTF8.GetBytes(name)).ToBytes()));

    public static TypeRegistry Types { get; } = TypeRegistry.BuiltIn.WithRetired(RuledSpaceType.Instance);

    public static Literal.Map Create(string seed, string rules) => NativeCreate.Of(GroupSpace.Id, seed).With("rules", rules);

    /// <summary>Builds a seal that names the next sealer. It counts only if an owner's own key writes it.</summary>
    public static Literal.Map Appointment(string device) => SpacePayloads.Seal.With("sealer", device);

    public static (string, Literal.Map) Put(string map, string key, params (string, Literal)[] item) => (map, GroupPayloads.Put(key, Literal.Map.Of(item)));

    public static (string, Literal.Map) Update(string map, string key, params (string, Literal)[] properties) =>
        (map, GroupPayloads.Update(key, Literal.Map.Of(properties)));

    public static (string, Literal.Map) Add(string account, long minutes) =>
        ("Accounts", GroupPayloads.Increment(account, Literal.Map.Of(("minutes", (double)minutes))));

    public static (string, Literal.Map) Delete(string map, string key) => (map, GroupPayloads.Delete(key));

    public static (string, Literal.Map) Post(string key, RuledDevice by) => Put("Posts", key, ("by", by.Me), ("text", "hello"));

    public static Literal.Map Payment(RuledDevice from, RuledDevice to, long minutes) => Transaction(Add(from.Me, -minutes), Add(to.Me, minutes));

    public static Literal.Map Transaction(params (string, Literal.Map)[] operations) => SpacePayloads.Transact([], operations, isReviewed: true);

    public const string MayNotWrite = "The author may not write.";

    public const string Rules = """
        { "amend": { "Only an owner changes the rules.": "right == 'own'" },
          "maps": {
            "Moderators": { "fields": {},
              "add": { "Managers appoint.": "right != 'write'" },
              "remove": { "Managers dismiss.": "right != 'write'" } },
            "Posts": { "fields": { "by": "string", "text": "string", "replyTo": "string?" },
              "add": { "Post in your own name.": "after.by == author",
                       "That post is gone.": "after.replyTo == null || after.replyTo in new.Posts" },
              "edit": { "Edit only your own text.": "before.by == author && changed == ['text']" },
              "remove": { "Ask a moderator.": "before.by == author || author in old.Moderators" } },
            "Accounts": { "fields": { "minutes": "int" },
              "add": { "Managers open accounts.": "right != 'write' && after.minutes == 120" },
              "edit": { "Spend only your own time.": "key == author || after.minutes > before.minutes",
                        "Time is only moved.": "net.Accounts.minutes == 0" },
              "check": { "Not enough time.": "after.minutes >= 0" } } } }
        """;
}
