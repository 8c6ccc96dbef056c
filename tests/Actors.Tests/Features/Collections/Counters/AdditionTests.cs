using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Patches;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Replicas;
using Device = Hhs.Actors.Tests.Patches.Device;

namespace Hhs.Actors.Tests.Counters;

/// <summary>Additions to numbers of items, without types and nodes.</summary>
public sealed class AdditionTests
{
    private readonly Device _ann = Shops.Open();

    [Fact]
    public void Adding_to_a_counter_writes_the_item_the_new_total_and_the_amount_in_one_entry()
    {
        _ann.Add(-1);
        var written = _ann.Look((record, at) => record.Scope.PayloadOf(at.Tips[0])["fields"]!);
        Assert.Equal(Literal.Map.Of(("pen/", Literal.Map.Of(("Name", "Pen"), ("Stock", 10))), ("pen/Stock", 9), ("pen/Stock/+", "-1")), written);
    }

    [Fact]
    public void Decimal_counters_add_exactly_and_drop_trailing_zeros()
    {
        var bob = _ann.Another();
        _ann.Add(0.10m);
        bob.Add(0.2m);
        bob.Add(999_999_999_999_980.000000001m);
        Device.Sync(_ann, bob);
        Assert.Equal("999999999999990.300000001", _ann.Stock());
        _ann.Add(-999_999_999_999_990.300000001m);
        Assert.Equal(0, _ann.Stock());
    }

    [Fact]
    public void A_missing_counter_starts_at_0_and_counter_names_match_in_any_case()
    {
        var bob = _ann.Another();
        _ann.Write(Shops.Adding(2, "Sold"));
        bob.Write(Shops.Adding(3, "Sold"));
        Device.Sync(_ann, bob);
        _ann.Restart();
        _ann.Write(new AdditionMessages.Add("pen", [("sold", 1), ("stock", -1), ("STOCK", -1)]));
        Assert.Equal(Literal.Map.Of(("Name", "Pen"), ("Sold", 6), ("Stock", 8)), _ann.Ask<IReadOnlyList<StoredItem>>(new MapMessages.Get())[0].Properties);
    }

    [Fact]
    public void Adding_to_a_null_counter_does_nothing_and_a_removed_counter_starts_at_0()
    {
        var (bob, cid) = (_ann.Another(), _ann.Another());
        _ann.Count(ItemJson.Null);
        cid.Count(ItemJson.Absent);
        bob.Add(-1);
        _ann.Pull(bob);
        cid.Pull(bob);
        Assert.Equal((ItemJson.Null, -1), (_ann.Stock(), cid.Stock()));
        Assert.Equal(MapMessages.NothingToDo, _ann.TryWrite(Shops.Adding(1)).Refused?.Why);
    }

    [Theory]
    [InlineData("nothing", "Stock", "1", "no such item")]
    [InlineData("pen", "Name", "1", "'Name' of 'pen': it holds no number")]
    [InlineData("pen", "a/b", "1", "has a '/'")]
    [InlineData("pen", "", "1", "its name is empty")]
    [InlineData("pen", "Stock", "0", "it is so already")]
    [InlineData("pen", "Stock", "999999999999990", "15 digits before the point")]
    [InlineData("pen", "Stock", "0.0000000001", "9 behind it")]
    [InlineData("pen", "Stock", "79228162514264337593543950335", "15 digits before the point")]
    public void An_invalid_addition_to_a_counter_is_refused_with_the_reason(string key, string property, string amount, string says)
    {
        var add = new AdditionMessages.Add(key, [(property, decimal.Parse(amount, System.Globalization.CultureInfo.InvariantCulture))]);
        Assert.Contains(says, _ann.TryWrite(add).Refused?.Why.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Adding_to_counters_is_refused_above_125_characters_of_item_key_and_property_name_or_31_counters_at_once()
    {
        _ann.Write(Shops.Adding(1, new('x', 122)), Many(31));
        Assert.Equal(RejectCode.OverLimit, _ann.TryWrite(Shops.Adding(1, new('x', 123))).Refused?.Why.Code);
        Assert.Equal(RejectCode.OverLimit, _ann.TryWrite(Many(32)).Refused?.Why.Code);

        static AdditionMessages.Add Many(int count) => new("pen", [.. Enumerable.Range(0, count).Select(i => ($"n{i}", 1m))]);
    }

    [Fact]
    public void A_counter_is_changed_only_once_when_its_item_is_written_in_several_operations()
    {
        var wide = Literal.Map.Of([.. Enumerable.Range(0, 130).Select(i => ($"p{i}", (Literal)i))]);
        _ann.Write([.. ItemBatches.Of([new StoredItem("pen", true, wide).Adding("Stock", -1)]).Select(batch => new MapMessages.Put(batch))]);
        Assert.Equal(9, _ann.Stock());
    }

    [Theory]
    [InlineData("-1")]
    [InlineData("\"1e3\"")]
    [InlineData("\"1000000000000000\"")]
    [InlineData("\"0.00000000000000000000000000001\"")]
    [InlineData("[\"-1\", \"-1\"]")]
    [InlineData("{\"a\": 1}")]
    public void A_counter_write_with_a_malformed_amount_sets_the_counter_instead_of_adding(string amount)
    {
        var bob = _ann.Another();
        Assert.True(LiteralReader.TryRead(System.Text.Encoding.UTF8.GetBytes(amount), 100, out var written, out _));
        bob.Write(new RecordMessages.Set(("pen/", Literal.Map.Of(("Name", "Pen"), ("Stock", 10))), ("pen/Stock", 50), ("pen/Stock/+", written)));
        bob.Write(new RecordMessages.Set(("pen/Stock/+", "7")));   // says nothing without the number
        _ann.Add(-1);
        _ann.Pull(bob);
        Assert.Equal(49, _ann.Stock());
        Assert.Empty(_ann.Conflicts());
    }

    [Fact]
    public void A_property_named_plus_of_an_item_with_a_slash_in_its_key_is_not_read_as_a_counter_amount()
    {
        foreach (string key in (string[])["pen/Stock", "a/b"])
        {
            _ann.Write(Shops.Put(Literal.Map.Of(("+", "old")), key));
            _ann.Write(Shops.Put(Literal.Map.Of(("+", "new")), key));
        }
        _ann.Add(-1);
        var items = _ann.Ask<IReadOnlyList<StoredItem>>(new MapMessages.Get(["pen", "pen/Stock", "a/b"]));
        Assert.Equal([9, "new", "new"], items.Select(item => item.Properties["Stock"] ?? item.Properties["+"]));
    }

    [Fact]
    public void Adding_to_a_counter_restores_an_item_that_was_removed_concurrently()
    {
        var bob = _ann.Another();
        _ann.Add(-1);
        _ann.Write(new MapMessages.Remove("pen"));
        bob.Add(-2);
        _ann.Pull(bob);
        Assert.Equal(7, _ann.Stock());
        _ann.Write(new MapMessages.Remove("pen"));
        _ann.Count(3);
        Assert.Equal(3, _ann.Stock());
    }

    [Fact]
    public void A_copy_of_a_map_has_the_total_of_a_counter_property_but_not_the_individual_additions()
    {
        SellApart(2);
        var copy = _ann.Ask<ObjectCopy>(new ObjectCopy.Get(null));
        var other = Device.Of(copy.Create);
        other.Write(copy.Operations);
        Assert.Equal(8, other.Stock());
        Assert.Equal(["pen/", "pen/Stock"], other.Look((record, _) => record.AllFieldNames.ToArray()));
    }

    [Fact]
    public void Adding_to_a_counter_counts_once_even_with_more_concurrent_writes_than_one_entry_can_reference()
    {
        SellApart(7);
        _ann.TipsMax = 2;
        _ann.Restart();
        var late = _ann.Another();
        Assert.True(_ann.Write(Shops.Adding(-1)).Count > 1);
        Assert.Equal(2, _ann.Stock());
        late.Count(100);
        _ann.Pull(late);
        Assert.Equal(99, _ann.Stock());
    }

    [Fact]
    public void A_partial_copy_misses_concurrent_additions_until_a_full_copy_writes_but_its_own_additions_count()
    {
        SellApart(2);
        var part = new ShopWithPart(_ann);
        Assert.Equal(9, part.Stock);
        for (int sold = 1; sold <= 40; sold++)
        {
            part.Add(-1);
            _ann.Pull(part.Written);
            Assert.Equal((9 - sold, 8 - sold), (part.Stock, _ann.Stock()));
        }
        Assert.Equal(new Literal.Array("-1"), ((Literal.Map)((Literal.Map)part.Written[^1].Payload)["fields"]!)["pen/Stock/+"]);
        Assert.Equal(3, _ann.Stock([part.Written[4].Hash]));
        _ann.Add(100);
        Assert.Equal((68, 68), (_ann.Stock(), new ShopWithPart(_ann).Stock));
    }

    [Fact]
    public void A_partial_copy_lists_concurrent_assignments_to_a_counter_as_a_conflict_but_not_additions()
    {
        var bob = _ann.Another();
        _ann.Add(-1);
        bob.Add(-2);
        _ann.Pull(bob);
        Assert.Empty(new ShopWithPart(_ann).Conflicts);
        _ann.Count(20);
        bob.Count(30);
        _ann.Pull(bob);
        Assert.Equal("pen/Stock", Assert.Single(new ShopWithPart(_ann).Conflicts).Subject);
    }

    [Fact]
    public void Undoing_an_addition_adds_the_opposite_amount_and_keeps_the_writes_of_other_devices()
    {
        var bob = _ann.Another();
        var sale = _ann.Write(new MapMessages.Put([new StoredItem("pen", true, Literal.Map.Of(("Name", "Sold"))).Adding("Stock", -3)]));
        bob.Add(-1);
        _ann.Pull(bob);
        var undo = _ann.Undo(sale);
        bob.Add(-1);
        _ann.Pull(bob);
        Assert.Equal(Literal.Map.Of(("Name", "Pen"), ("Stock", 8)), _ann.Ask<IReadOnlyList<StoredItem>>(new MapMessages.Get())[0].Properties);
        _ann.Count(50);
        _ann.Undo(undo);
        Assert.Equal(47, _ann.Stock());
    }

    [Fact]
    public void Undoing_a_counter_assignment_or_an_item_removal_restores_the_earlier_total()
    {
        SellApart(2);
        _ann.Undo([_ann.Add(-1), _ann.Count(50), _ann.Add(-1)]);
        Assert.Equal(8, _ann.Stock());
        SellApart(2);
        _ann.Undo(_ann.Write(new MapMessages.Remove("pen")));
        Assert.Equal(6, _ann.Stock());
    }

    [Fact]
    public void Undoing_a_counter_assignment_keeps_concurrent_and_later_additions_and_a_later_assignment()
    {
        var bob = _ann.Another();
        var mistyped = _ann.Count(200);
        bob.Add(-1);
        _ann.Pull(bob);
        _ann.Add(-2);
        var undo = _ann.Undo([mistyped]);
        Assert.Equal(7, _ann.Stock());
        Assert.Empty(_ann.Undo([mistyped]));
        _ann.Add(-1);
        var redo = _ann.Undo(undo);
        Assert.Equal(196, _ann.Stock());
        _ann.Count(50);
        _ann.Add(-1);
        Assert.Empty(_ann.Undo(redo));
    }

    [Fact]
    public void Two_concurrent_restores_of_a_counter_count_once_and_keep_a_concurrent_addition()
    {
        SellApart(2);
        var version = _ann.Version;
        _ann.Add(-5);
        var (bob, cid) = (_ann.Another(), _ann.Another());
        foreach (var shop in (Device[])[_ann, bob]) shop.Write(new PatchMessages.Restore(version));
        Assert.Equal(8, _ann.Stock());
        cid.Add(-1);
        Device.Sync(_ann, bob, cid);
        Assert.Equal(7, _ann.Stock());
        Assert.Empty(_ann.Conflicts());
    }

    private void SellApart(int shops)
    {
        Device[] all = [_ann, .. Enumerable.Range(1, shops - 1).Select(_ => _ann.Another())];
        foreach (var shop in all) shop.Add(-1);
        foreach (var shop in all) _ann.Pull(shop);
    }
}
