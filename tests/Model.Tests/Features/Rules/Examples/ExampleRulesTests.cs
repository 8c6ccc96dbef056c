using static Hhs.Model.Tests.Types.Ruled.ExamplePromises;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>Plays seeded histories against the real text of each example's rules, and checks <see cref="ExamplePromises"/> after each accepted write.</summary>
/// <remarks>
/// A history is the settled order. Half of the writes are made on a copy that is cut off from the others, and get their places when it syncs.
/// The simulator checks that devices agree on the order.
/// </remarks>
public sealed class ExampleRulesTests
{
    public static TheoryData<string> Files => [.. ExampleTexts.Files()];

    [Theory, MemberData(nameof(Files))]
    public void Random_writes_of_several_members_break_no_promise_of_an_example(string file)
    {
        string[] texts = ExampleTexts.In(file);
        Assert.NotEmpty(texts);
        foreach (string text in texts)
        {
            Assert.Null(ExampleSpace.Read(text).FindMistake());
            var broken = BrokenPromisesOf(text);
            Assert.True(broken.Count == 0, $"{string.Join('\n', broken)}\n{text}");
        }
    }

    [Theory]
    [InlineData("town", KeepsAuthor, NoCircle)]
    [InlineData("roles", Amendable, Removable)]
    [InlineData("votes", Approved, NoTakeover, FreshVotes, SameSubject, Removable)]
    [InlineData("coop", Approved, SameSubject, OneReceipt, Removable)]
    public void The_same_writes_find_the_holes_of_unsafe_rules(string name, params string[] holes)
    {
        string text = Assert.Single(ExampleTexts.In($"tests/Model.Tests/Features/Rules/Examples/Unsafe/{name}.json"));
        Assert.Empty(holes.Except(BrokenPromisesOf(text).Keys));
    }

    // Returns each broken promise with its first evidence. Rules that refuse everything must not pass, so each map must get an item.
    private static Dictionary<string, string> BrokenPromisesOf(string text)
    {
        RuleBook[] texts = [ExampleSpace.Read(text), ExampleSpace.Read(text + " ")];
        Dictionary<string, string> broken = [];
        HashSet<string> unusedMaps = [.. texts[0].Maps.Keys];
        bool isAmended = false;
        for (int seed = 0; seed < Seeds; seed++)
        {
            List<ExampleWrite> history = [];
            var promises = new ExamplePromises(promise =>
            {
                if (!broken.ContainsKey(promise)) broken[promise] = $"seed {seed}, after\n{string.Join('\n', history.TakeLast(10))}";
            });
            promises.CheckRemoval(Play(new(seed), texts, (write, old, now) =>
            {
                history.Add(write);
                promises.Check(write, old, now);
                unusedMaps.RemoveWhere(map => now[map].Count > 0);
                isAmended |= old.Rules != now.Rules;
            }));
        }
        if (!isAmended) broken[Amendable] = "no amendment was accepted";
        if (unusedMaps.Count > 0) broken["each map can be used"] = string.Join(", ", unusedMaps);
        return broken;
    }

    private static ExampleSpace Play(Random random, RuleBook[] texts, Action<ExampleWrite, ExampleSpace, ExampleSpace> onAccepted)
    {
        var writers = new ExampleWriters(random, texts);
        var space = new ExampleSpace(texts[0], []);
        var offlineView = space;
        List<ExampleWrite> offline = [];
        for (int step = 0; step < StepsForEachMap * texts[0].Maps.Count; step++)
        {
            Settle(writers.Next(space));
            var write = writers.Next(offlineView);
            if (offlineView.After(write) is { } view)
            {
                offlineView = view;
                offline.Add(write);
            }
            if (random.Next(40) > 0) continue;
            offline.ForEach(Settle);
            offline.Clear();
            offlineView = space;
        }
        return space;

        // Some writes come twice, as from a member's two devices.
        void Settle(ExampleWrite write)
        {
            if (space.After(write) is not { } next) return;
            onAccepted(write, space, next);
            space = next;
            if (random.Next(5) == 0) Settle(write);
        }
    }

    private const int Seeds = 20, StepsForEachMap = 200;
}
