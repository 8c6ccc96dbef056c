using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Record;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.Types;

/// <summary>Numbers that add up, as peers write them: see docs/protocol/counters.md.</summary>
public sealed class ItemNumberTests
{
    private static readonly Literal.Map Pen = Literal.Map.Of(("Stock", 10));

    private readonly MemoryReplica _replica = MemoryReplica.Of(RecordPayloads.Create("products", Literal.Map.Of(("pen/", Pen))));

    private ReplicatedRecord Record => (ReplicatedRecord)_replica.Replica.Object!;

    private Literal? Stock => Record.View(_replica.Log.FrontierVersion).Value("pen/Stock");

    [Theory]
    [InlineData("-999999999999999.999999999", true)]
    [InlineData("1.500000000000000000000000000000", true)]
    [InlineData("1.5000000000000000000000000000000", false)]
    [InlineData("1.00000000000000000000000000001", false)]
    [InlineData("1000000000000000", false)]
    [InlineData("0.0000000001", false)]
    [InlineData("1e3", false)]
    [InlineData(" 1", false)]
    [InlineData("1\0", false)]
    [InlineData("+1", false)]
    [InlineData("1.", false)]
    [InlineData("-.5", false)]
    [InlineData("", false)]
    public void An_incrementable_number_in_a_map_item_is_a_plain_decimal_with_at_most_15_digits_before_the_point_and_9_after(string text, bool isOne) =>
        Assert.Equal(isOne, ItemNumber.TryRead(text, out _));

    [Fact]
    public void A_double_becomes_an_incrementable_number_of_a_map_item_only_if_its_shortest_form_fits_the_digit_limits()
    {
        Assert.Equal([0.1m, 0.0000001m, null, null, null], ((double[])[0.1, 1e-7, 0.1 + 0.2, 1e-40, 1e300]).Select(Read));

        static decimal? Read(double number) => ItemNumber.TryRead(number, out decimal read) ? read : null;
    }

    [Fact]
    public void A_sum_of_concurrent_increments_to_a_map_item_is_shown_even_beyond_the_digit_limit()
    {
        var start = _replica.Log.Frontier;
        foreach (long amount in (long[])[900_000_000_000_000, 800_000_000_000_000]) _replica.Append(Addition(10 + amount, $"{amount}"), start);
        Assert.Equal(1_700_000_000_000_010, Stock);
    }

    [Fact]
    public void A_conflict_of_many_concurrent_assignments_to_a_number_in_a_map_item_lists_the_64_with_the_highest_hashes()
    {
        var start = _replica.Log.Frontier;
        ContentHash[] counts = [.. Enumerable.Range(0, 70).Select(count => _replica.Append(RecordPayloads.Set(("pen/Stock", count)), start))];
        _replica.Append(Addition(9, "-1"), start);
        var conflict = Assert.Single(Record.Conflicts(_replica.Log.FrontierVersion, _replica.Log.FrontierVersion));
        Assert.Equal(counts.Order().TakeLast(64), conflict.Candidates.Select(candidate => candidate.Entry));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reading_a_number_in_a_map_item_loads_only_the_new_writes_during_endless_concurrent_increments(bool areParts)
    {
        int before = 0;
        for (int round = 1; round <= 200; round++)
        {
            // Both write at once in each round, so no write has seen all others.
            var all = _replica.Log.Frontier;
            for (int shop = 0; shop < 2; shop++)
                _replica.Append(Addition(areParts ? 0 : 11 - (2 * round), areParts ? new Literal.Array("-1") : "-1").With("nonce", $"{shop}"), all);
            if (round == 1 && areParts) _replica.Append(Addition(8, "0"));
            before = _replica.Reads;
            Assert.Equal(10 - (2 * round), Stock);
        }
        Assert.InRange(_replica.Reads - before, 1, 4);
    }

    [Fact]
    public void A_delta_lists_a_number_in_a_map_item_exactly_when_rolling_back_an_increment_changes_its_value()
    {
        var people = new CapabilityScript(CapabilityType.Ours, "people", Alice, Bob);
        foreach (var writer in (SecretKey[])[Alice, Bob]) people.Write(Creator, people.Grant(writer, "write"));
        var granted = people.Replica.Log.Frontier;
        people.Write(Creator, people.Revoke(Bob, "write"));
        var rules = new AuthorityRules(people.Object.Id.ToString(), new Dictionary<string, string> { ["set"] = "write" }, [], true);
        var numbers = new HashSet<Literal?>();
        // The hashes decide with which of the last two writes a reader begins. Only one of them has Bob's amount in its number.
        for (int seed = 0; seed < 4 || numbers.Count < 2; seed++)
        {
            var replica = MemoryReplica.Of(rules.WriteTo(RecordPayloads.Create($"{seed}")), foreign: ForeignObjects.Of(people.Replica));
            var record = (ReplicatedRecord)replica.Replica.Object!;
            var shared = Write(CapabilityPayloads.RefAdvance(people.Object.Id, granted), Creator, replica.Log.Frontier);
            Write(Addition(7, "-1"), Alice, Write(Addition(8, "-2"), Bob, shared));
            Write(Addition(9, "-1"), Alice, shared);
            var before = replica.Log.FrontierVersion;
            Assert.Equal(6, record.View(before).Value("pen/Stock"));
            Write(CapabilityPayloads.RefAdvance(people.Object.Id, people.Replica.Log.Frontier), Creator, shared);
            var number = record.View(replica.Log.FrontierVersion).Value("pen/Stock")!;
            Assert.Equal(number.Equals((Literal)6) ? [] : ["pen/Stock"], record.Delta(before, replica.Log.FrontierVersion).Fields);
            Assert.Contains(number, (Literal[])[6, 8]);
            numbers.Add(number);
            Assert.True(seed < 64, "the void amount always counts, or never");

            Position Write(Literal.Map operation, SecretKey author, Position at) => [replica.Append((Literal.Map)record.Sign(operation, replica.Version([.. at]), author), at)];
        }
    }

    private static Literal.Map Addition(long number, Literal amount) => RecordPayloads.Set(("pen/", Pen), ("pen/Stock", (double)number), ("pen/Stock/+", amount));
}
