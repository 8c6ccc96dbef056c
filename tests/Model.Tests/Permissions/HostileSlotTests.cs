using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;
using static Hhs.Model.Tests.Types.Capabilities.UnsignedLog;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>Managers who write thousands of grants and revokes to make a question slow, where capabilities are slots and nothing is cut off.</summary>
public sealed class HostileSlotTests
{
    // Twenty times what the slowest needs, and far below what a cubic search does.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);

    private const int Count = 3000;

    private static UnsignedLog Open() => new(CapabilityType.Original, RuleSet.Newest);

    private static void Ask(UnsignedLog log, int who, bool expected)
    {
        var watch = ThreadTime.Start();
        Assert.Equal(expected, log.Has(Name(who), "admin"));
        TestContext.Current.TestOutputHelper!.WriteLine($"{watch.Elapsed.TotalMilliseconds:f0} ms");
        Assert.True(watch.Elapsed < AnswerWithin, $"{watch.Elapsed}");
    }

    // An entry that says nothing of who holds what.
    private static ContentHash Join(UnsignedLog log, List<ContentHash> tips) =>
        log.Add(CreatorId, Literal.Map.Of(("action", "add-identity"), ("keyId", Name(-1)), ("publicKey", "")), [.. tips]);

    private static ContentHash Appoint(UnsignedLog log, int people)
    {
        var tip = log.Root;
        for (int i = 0; i < people; i++) tip = log.Grant(CreatorId, Name(i), "admin", tip);
        return tip;
    }

    [Theory, InlineData(1), InlineData(2)]
    [Trait("Category", "Long")]
    public void Thousands_of_concurrent_revocations_of_ones_own_permission_are_evaluated_in_time(int each)
    {
        var log = Open();
        var start = Appoint(log, 1);
        for (int i = 0; i < Count; i++)
        {
            if (i % each == 0) log.Revoke(Name(0), Name(0), "admin", start); else log.Grant(Name(0), Name(0), "admin", start);
        }
        Ask(log, 0, expected: true);   // all contest one another
    }

    [Fact]
    public void A_chain_of_thousands_of_permission_delegations_is_followed_to_its_end_in_time()
    {
        var log = Open();
        var tip = Appoint(log, 1);
        for (int i = 1; i < Count; i++) tip = log.Grant(Name(i - 1), Name(i), "admin", tip);
        Ask(log, Count - 1, expected: true);
    }

    [Fact]
    public void A_cycle_of_managers_who_revoke_each_other_has_no_effect_until_a_creator_breaks_the_cycle()
    {
        var log = Open();
        var start = Appoint(log, Count);
        for (int i = 0; i < Count; i++) log.Revoke(Name(i), Name((i + 1) % Count), "admin", start);
        Ask(log, 1, expected: true);
        log.Revoke(CreatorId, Name(0), "admin", start);
        Ask(log, 1, expected: true);
        Ask(log, 2, expected: false);
    }

    [Fact]
    public void A_long_chain_of_mutual_permission_revocations_is_evaluated_in_time()
    {
        var log = Open();
        var start = Appoint(log, Count);
        for (int i = 0; i < Count; i += 2)
        {
            log.Revoke(Name(i), Name(i + 1), "admin", start);
            log.Revoke(Name(i + 1), Name(i), "admin", start);
            if (i + 2 < Count) log.Revoke(Name(i), Name(i + 2), "admin", start);
        }
        Ask(log, Count - 1, expected: true);
    }

    [Fact, Trait("Category", "Long")]
    public void Many_permission_revocations_that_only_one_of_many_grants_supersedes_are_evaluated_in_time()
    {
        var log = Open();
        var start = Appoint(log, 2);
        var tips = new List<ContentHash>();
        for (int i = 0; i < Count / 2; i++) tips.Add(i % 3 == 0 ? log.Revoke(Name(0), Name(1), "admin", start) : log.Grant(Name(0), Name(1), "admin", start));
        tips = [log.Grant(Name(0), Name(1), "admin", [.. tips])];
        for (int i = 0; i < Count / 6; i++) tips.Add(log.Grant(Name(0), Name(1), "admin", start));
        var top = Join(log, tips);
        for (int i = 0; i < Count / 3; i++) log.Revoke(Name(1), Name(2), "admin", top);
        log.Grant(CreatorId, Name(2), "admin", top);
        Ask(log, 2, expected: false);
    }

    // Each verdict of the chain has all others looked at again, which have much below them.
    [Fact]
    public void Permission_revocations_that_depend_on_each_other_in_the_worst_order_are_evaluated_in_time()
    {
        const int Chain = Count / 3, Covered = Count / 10, Manager = Chain + 2, Other = Chain + 3;
        var log = Open();
        var start = Appoint(log, Manager + 1);
        var tips = new List<ContentHash>();
        for (int i = 0; i < Covered; i++)
        {
            tips.Add(log.Revoke(Name(Manager), Name(Manager), "admin", start));
            tips.Add(log.Grant(CreatorId, Name(Manager), "admin", start));
        }
        var top = log.Grant(CreatorId, Name(Manager), "admin", [.. tips]);
        for (int i = 0; i < Chain; i++) log.Revoke(Name(Manager), Name(Other), "admin", top);
        for (int i = Chain; i >= 1; i--)
        {
            log.Revoke(Name(i), Name(i + 1), "admin", start);
            if (i % 2 == 1) log.Revoke(Name(i), Name(Manager), "admin", start);
        }
        log.Revoke(CreatorId, Name(1), "admin", start);
        log.Grant(CreatorId, Name(Other), "admin", top);
        Ask(log, Other, expected: false);
    }

    [Theory, InlineData(20), InlineData(500), Trait("Category", "Long")]
    public void Thousands_of_random_permission_grants_and_revokes_on_random_branches_are_evaluated_in_time(int people)
    {
        var random = new Random(people);
        var log = Open();
        var entries = new List<ContentHash> { Appoint(log, people) };
        for (int i = 0; i < Count; i++)
        {
            ContentHash[] at = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => entries[random.Next(entries.Count)]).Distinct()];
            string author = Name(random.Next(people)), other = Name(random.Next(people));
            entries.Add(random.Next(3) == 0 ? log.Grant(author, other, "admin", at) : log.Revoke(author, other, "admin", at));
        }
        var watch = ThreadTime.Start();
        foreach (int i in Enumerable.Range(0, people)) log.Has(Name(i), "admin");
        TestContext.Current.TestOutputHelper!.WriteLine($"{watch.Elapsed.TotalMilliseconds:f0} ms");
        Assert.True(watch.Elapsed < AnswerWithin, $"{watch.Elapsed}");
    }

    [Fact]
    public void Permission_checks_stay_correct_and_fast_through_thousands_of_alternating_grants_and_revokes()
    {
        var log = Open();
        var tip = Appoint(log, 1);
        var watch = ThreadTime.Start();
        for (int i = 0; i < Count / 2; i++)
        {
            tip = log.Grant(Name(0), Name(1), "admin", tip);
            Assert.True(log.Has(Name(1), "admin"));
            tip = log.Revoke(Name(0), Name(1), "admin", tip);
            Assert.False(log.Has(Name(1), "admin"));
        }
        TestContext.Current.TestOutputHelper!.WriteLine($"{watch.Elapsed.TotalMilliseconds:f0} ms");
        Assert.True(watch.Elapsed < AnswerWithin, $"{watch.Elapsed}");
    }

    [Fact]
    public void Revoking_a_manager_concurrently_with_thousands_of_their_grants_yields_the_delta_in_time()
    {
        var log = Open();
        var start = Appoint(log, 2);
        var tips = new List<ContentHash>();
        for (int i = 0; i < Count; i++) tips.Add(log.Grant(Name(0), Name(10 + i), "write", i % 3 == 0 || i < 9 ? start : tips[i - 7]));
        var before = log.Script.Replica.Log.FrontierVersion;
        log.Revoke(CreatorId, Name(0), "admin", start);
        var watch = ThreadTime.Start();
        var delta = log.Script.Object.Delta(before, log.Script.Replica.Log.FrontierVersion);
        TestContext.Current.TestOutputHelper!.WriteLine($"{watch.Elapsed.TotalMilliseconds:f0} ms");
        Assert.Equal(Count, delta.Revoked.Count(pair => pair.CapName == "write"));
        Assert.True(watch.Elapsed < AnswerWithin, $"{watch.Elapsed}");
    }
}
