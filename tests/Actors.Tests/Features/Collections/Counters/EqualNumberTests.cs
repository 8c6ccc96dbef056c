using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Patches;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Replicas;
using Device = Hhs.Actors.Tests.Patches.Device;

namespace Hhs.Actors.Tests.Counters;

/// <summary>Ordinary numbers that several writers change to the same value while they are apart.</summary>
public sealed class EqualNumberTests
{
    private readonly Device _ann = Shops.Open();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Concurrent_changes_of_a_plain_number_to_the_same_value_are_a_conflict_until_resolved(bool isPrivate)
    {
        var ann = Shops.Open(isPrivate);
        var bob = Apart(ann, shop => shop.Count(9));
        ann.Restart();
        var conflict = Assert.Single(ann.Conflicts());
        Assert.Matches("Subject = pen/Stock, Values = 9 [|] 9, Hint = .*docs/data/counters.md", conflict.ToString());
        Assert.Equal(conflict.Candidates, Assert.Single(bob.Ask<IReadOnlyList<Conflict>>(new MapMessages.Apart(["pen"]))).Candidates);
        Assert.Equal("pen/Stock", Assert.Single(ann.Ask<IReadOnlyList<RecordField>>(new RecordMessages.GetFields()), field => field.IsDisputed).Name);

        ann.Write(new ObjectMessages.Resolve(conflict, 0));
        bob.Write(new ObjectMessages.Resolve(conflict, 1));
        Device.Sync(ann, bob);
        Assert.Empty(ann.Conflicts());
        Apart(ann, shop => shop.Count(8));
        Assert.Single(ann.Conflicts());
    }

    [Fact]
    public void A_third_equal_write_that_arrives_after_the_conflict_was_resolved_is_a_new_conflict()
    {
        var cleo = _ann.Another();
        cleo.Count(9);
        Apart(_ann, shop => shop.Count(9));
        _ann.Write(new ObjectMessages.Resolve(_ann.Conflicts()[0], 0));
        _ann.Pull(cleo);
        Assert.Single(_ann.Conflicts());
        _ann.Write(new MapMessages.Remove("pen"));
        Assert.Empty(_ann.Conflicts());
    }

    [Fact]
    public void A_conflict_disappears_with_its_removed_item_and_returns_when_an_edit_restores_the_item()
    {
        int sold = 0;
        var bob = Apart(_ann, shop => shop.Count(10 - ++sold));
        _ann.Write(new MapMessages.Remove("pen"));
        Assert.Empty(_ann.Conflicts());
        bob.Write(Shops.Put(Literal.Map.Of(("Name", "Blue pen"))));
        _ann.Pull(bob);
        Assert.Contains(_ann.Conflicts(), conflict => conflict.Subject == "pen/Stock");
    }

    [Fact]
    public void Conflict_detection_considers_only_the_64_equal_writes_with_the_highest_hashes()
    {
        var (bob, cleo) = (_ann.Another(), _ann.Another());
        var lowest = new[] { _ann.Count(9), bob.Count(9) }.Min();
        _ann.Pull(bob);
        cleo.Count(9);
        for (int writes = 2; writes <= 64;)
        {
            var other = cleo.Another();   // has seen the 9, so its write changes nothing
            if (other.Write(new RecordMessages.Set(("pen/Stock", 9)))[0].CompareTo(lowest) < 0) continue;
            Assert.Equal(writes++, Assert.Single(_ann.Conflicts()).Candidates.Count);
            _ann.Pull(other);
        }
        Assert.Empty(_ann.Conflicts());
    }

    [Fact]
    public void Two_devices_that_resolve_a_conflict_to_the_same_number_cause_no_new_conflict()
    {
        int sold = 0;
        Apart(_ann, shop => shop.Count(10 - ++sold));
        Apart(_ann, shop => shop.Write(new ObjectMessages.Resolve(shop.Conflicts()[0], 0)));
        Assert.Empty(_ann.Conflicts());
    }

    [Theory]
    [InlineData("1.5", "0.5", true)]
    [InlineData("\"10.00\"", "\"9.50\"", true)]   // as a decimal is stored
    [InlineData("10", "\"9.50\"", true)]
    [InlineData("\"10\"", "\"9\"", false)]
    [InlineData("\"01067\"", "\"01069\"", false)]
    [InlineData("\"red\"", "\"blue\"", false)]
    [InlineData("false", "true", false)]
    [InlineData("[10]", "[9]", false)]
    [InlineData("{\"null\": true}", "9", false)]
    [InlineData("10", "{\"null\": true}", false)]
    public void Equal_concurrent_writes_conflict_only_if_a_number_replaces_a_number(string before, string after, bool isListed)
    {
        _ann.Count(Read(before));
        Apart(_ann, shop => shop.Count(Read(after)));
        Assert.Equal(isListed ? 1 : 0, _ann.Conflicts().Count);

        static Literal Read(string json) =>
            LiteralReader.TryRead(System.Text.Encoding.UTF8.GetBytes(json), out var read, out var why) ? read : throw new ArgumentException(why.Detail);
    }

    [Fact]
    public void Equal_concurrent_writes_of_a_numeric_item_conflict_when_they_change_it_but_not_when_they_add_it()
    {
        Apart(_ann, shop => shop.Write(new MapMessages.Put([new("ink", 10, Literal.Map.Empty)])));
        Assert.Empty(_ann.Conflicts());
        Apart(_ann, shop => shop.Write(new MapMessages.Put([new("ink", 9, Literal.Map.Empty)])));
        Assert.Equal("ink/", Assert.Single(_ann.Conflicts()).Subject);
    }

    [Fact]
    public void Equal_concurrent_writes_to_counters_new_properties_new_items_and_record_fields_do_not_conflict()
    {
        Apart(_ann, shop => shop.Add(-1));
        Assert.Empty(_ann.Conflicts());
        Apart(_ann, shop => shop.Count(50));
        Assert.Empty(_ann.Conflicts());
        Apart(_ann, shop => shop.Write(Shops.Put(Literal.Map.Of(("Price", 2)))));
        Assert.Empty(_ann.Conflicts());
        _ann.Write(new MapMessages.Remove("pen"), new RecordMessages.Set(("width", 1), ("km/h", 1)));
        Apart(_ann, shop => shop.Write(Shops.Put(Literal.Map.Of(("Price", 3))), new RecordMessages.Set(("width", 2), ("km/h", 2))));
        Assert.Empty(_ann.Conflicts());
    }

    private static Device Apart(Device one, Action<Device> write)
    {
        var other = one.Another();
        write(one);
        write(other);
        Device.Sync(one, other);
        return other;
    }
}
