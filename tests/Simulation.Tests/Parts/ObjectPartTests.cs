using Hhs.Actors.Parts;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Tests.Contracts;
using Hhs.Model.Tests.Parts;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Tests.Types.Capabilities;

namespace Hhs.Simulation.Tests.Parts;

/// <summary>Parts of objects of every type, among whole replicas: all write, links break, nodes begin again from what they have stored, bases move, rights come and go.</summary>
public sealed class ObjectPartTests
{
    private static readonly Dictionary<string, (string[] Operations, string[] Parts)> Types = new()
    {
        ["hhs-actors/counter_v1"] = (["add"], ["all"]),
        ["hhs-actors/growset_v1"] = (["add"], ["all"]),
        ["hhs-actors/log_v1"] = (["append"], ["last 5", "last 20", "all"]),
        ["hhs-actors/record_v1"] = (["set", "remove", "add", "keep", "update"], ["fields p..q", "field r", "first 2", "all"]),
        ["hhs-actors/register_v1"] = (["set", "clear"], ["all"]),
        ["hhs-actors/sequence_v1"] = (["insert", "delete", "move"], ["all"]),
        ["hhs-actors/set_v1"] = (["add", "delete", "update"], ["element p", "element q", "all"]),
        ["hhs-actors/text_v1"] = (["insert", "delete"], ["all"]),
    };

    public static TheoryData<string, bool> Kinds => new(Types.Keys.SelectMany(type => new[] { (type, false), (type, true) }));

    [Theory, MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public void A_partial_copy_equals_its_range_of_the_full_copy_at_each_version_and_loses_no_write(string typeId, bool isGuarded)
    {
        int compared = 0, written = 0;
        // Parts of lists and texts write nothing, and some of a set cannot take what is tried.
        bool writes = typeId is not ("hhs-actors/sequence_v1" or "hhs-actors/text_v1");
        for (int seed = 1; seed == 1 || (writes && written == 0 && seed < 10); seed++)
        {
            var (versions, entries) = Run(typeId, isGuarded, seed);
            (compared, written) = (compared + versions, written + entries);
        }
        Assert.True(compared > 5, $"only {compared} versions were compared");
        Assert.True(written > 0 || !writes, "the parts have written nothing");
    }

    [Theory, MemberData(nameof(Kinds)), Trait("Category", "Long"), Trait("Category", "Release")]
    public void A_partial_copy_equals_its_range_of_the_full_copy_for_more_seeds(string typeId, bool isGuarded)
    {
        for (int seed = 100; seed < 102; seed++) Run(typeId, isGuarded, seed);
    }

    [Theory, MemberData(nameof(Kinds)), Trait("Category", "Long"), Trait("Category", "Release"), Trait("Category", "Soak")]
    public void A_partial_copy_equals_its_range_of_the_full_copy_for_many_seeds(string typeId, bool isGuarded)
    {
        for (int seed = 102; seed < 120; seed++) Run(typeId, isGuarded, seed);
    }

    private static (int Compared, int Written) Run(string typeId, bool isGuarded, int seed)
    {
        var world = new World(seed);
        int compared = 0;
        string story = $"{typeId}{(isGuarded ? " guarded" : "")}, seed {seed}";
        var authority = isGuarded ? new TestAuthority(Types[typeId].Operations) : null;
        var made = RandomOperations.Create(typeId, world.Random);
        var create = Entry.Make(authority?.Guard(made) ?? made, Position.Empty);
        List<ObjectNode> whole = [.. Enumerable.Range(0, 2).Select(i => new ObjectNode(world, $"w{i}", (seed * 100) + i, create, authority) { Replica = new(create.Hash) })];
        KeyId[] trusted = [.. whole.Select(node => node.KeyId!.Value)];
        List<ObjectPartNode> parts = [.. Enumerable.Range(0, 2).Select(i =>
        {
            Assert.True(PartSelection.TryParse(Types[typeId].Parts[world.Random.Next(Types[typeId].Parts.Length)], out var selection, out string why), why);
            return new ObjectPartNode(world, $"p{i}", (seed * 100) + 10 + i, create, new([selection], trusted), CapabilityScript.Creator, authority) { OnChanged = SameAsWhole };
        })];
        foreach (var node in whole) node.Start();
        whole[0].Change(world.Random.Next(40));
        foreach (var node in parts) node.Start();
        INode[] all = [.. whole, .. parts];
        for (int i = 0; i < all.Length; i++) for (int j = i + 1; j < all.Length; j++) world.Link(all[i], all[j]);
        for (int i = 40; i > 0; i--)
        {
            var link = world.Links[world.Random.Next(world.Links.Count)];
            var node = whole[world.Random.Next(whole.Count)];
            var part = parts[world.Random.Next(parts.Count)];
            world.After(world.Between(0, 30_000), world.Random.Next(8) switch
            {
                < 3 => () => node.Change(world.Random.Next(1, 6)),
                < 6 => () => part.Write(RandomOperations.Blind(typeId, world.Random)),
                6 => () => { link.Break(); world.After(world.Between(10, 8_000), link.Open); },
                _ => () => { if (world.Random.Next(3) == 0) node.Restart(); else part.Restart(); foreach (var l in world.Links) l.Open(); },
            });
        }
        world.RunUntil(TimeSpan.FromSeconds(40), () => false);
        foreach (var link in world.Links) link.Open();
        bool agreed = world.RunUntil(world.Now + TimeSpan.FromMinutes(10), () => whole[0].Replica.Frontier.Equals(whole[1].Replica.Frontier)
            && parts.TrueForAll(node => node.Part.Object is not null && node.Written.TrueForAll(whole[0].Replica.Contains) && Differences(node, whole[0].Object.Scope.Log.FrontierVersion) is null));
        Assert.True(agreed, $"{story}: in the end {string.Join("; ", parts.Select(node => node.Part.Object is null ? $"{node.Name} has nothing" : $"{node.Name} lacks {node.Written.Count(entry => !whole[0].Replica.Contains(entry))} {Differences(node, whole[0].Object.Scope.Log.FrontierVersion)}"))}\n{world.History}");
        return (compared, parts.Sum(node => node.Written.Count));

        void SameAsWhole(ObjectPartNode node)
        {
            foreach (var other in whole)
            {
                if (!other.Object.Scope.Log.TryVersion(node.Part.Frontier, out var version)) continue;
                compared++;
                if (Differences(node, version, other) is { } difference) Assert.Fail($"{story}: {difference}\n{world.History}");
            }
        }

        string? Differences(ObjectPartNode node, DagVersion version, ObjectNode? than = null)
        {
            var (obj, has) = ((than ?? whole[0]).Object, node.Part.Object!.Replica.Object!);
            foreach (var range in node.Part.Held.Where(range => range.Collection != StateNames.Authority))
            {
                List<string> expected = PartCopy.Contents(obj, obj.Scope.Log.MinimalCover(version), range), actual = PartCopy.Contents(has, has.Scope.Log.FrontierVersion, range);
                if (!expected.SequenceEqual(actual)) return $"{node.Name} has of {node.Part.Status!.Holds}\n{string.Join('\n', actual)}\nand the whole\n{string.Join('\n', expected)}";
            }
            return null;
        }
    }
}
