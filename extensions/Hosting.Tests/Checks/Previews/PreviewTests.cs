using Hhs.Actors.Collections;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Previews.PreviewedRecord;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>The changes that a check is shown in particular situations.</summary>
public sealed class PreviewTests
{
    private readonly PreviewedRecord _server = new();

    [Fact]
    public void The_server_check_sees_an_edit_of_an_old_version_applied_to_the_current_item()
    {
        var open = _server.Write("{'a/':{'closed':false,'note':'x'}}");
        _server.Write("{'a/closed':true}");
        var change = Assert.Single(_server.Offer(_server.Sign(Set("{'a/':{'closed':false,'note':'x'},'a/note':'y'}"), open)).Changes);
        Assert.Equal(new StoredItemChange("a", Json("{'closed':true,'note':'x'}"), Json("{'closed':true,'note':'y'}")), change);
    }

    [Theory]
    [InlineData("^AAAAAAAAAA", true), InlineData("^AAAAAAAAAA2", true), InlineData("^", false), InlineData("^AAAA\0AAAAA", false)]
    public void A_write_has_the_id_in_its_nonce_without_the_revision_unless_that_id_is_malformed(string prefix, bool isUsed)
    {
        var entry = _server.Sign(Set("{'a/':true}").With("nonce", $"{prefix}AAAAAAAAreplayed~"));
        var change = (StoredItemChange)Assert.Single(new CollectionPreview(isList: false) { IsOncePerWrite = true }.Of(_server.Record, entry).Changes);
        Assert.Equal(isUsed ? "AAAAAAAAAA" : $"{entry.Hash}"[..10], change.Write!.Id);
    }

    [Fact]
    public void The_server_check_also_sees_a_written_value_that_loses_its_conflict()
    {
        var added = _server.Write("{'a/':true}");
        _server.Write("{'a/note':'good'}");
        AssertAfters(Loser("{'a/':true,'a/note':'bad'}", added), "{'note':'bad'}", "{'note':'good'}");
    }

    [Fact]
    public void The_server_check_of_a_removal_sees_the_concurrently_added_item_that_the_removal_uncovers()
    {
        var visible = _server.Write("{'a/':{'by':'ann'}}");
        _server.Admit(Loser("{'a/':{'by':'eve'}}", _server.Start));
        AssertAfters(_server.Sign(RecordPayloads.Remove("a/"), visible), null, "{'by':'eve'}");
    }

    [Fact]
    public void The_server_check_of_an_item_added_at_an_old_version_sees_the_properties_that_concurrent_edits_hide()
    {
        _server.Write("{'a/':true,'a/note':'good'}");
        AssertAfters(_server.Sign(Set("{'a/':{'note':'bad'}}"), _server.Start), "{'note':'bad'}", "{'note':'good'}");
    }

    [Fact]
    public void If_an_edit_makes_a_concurrently_added_item_win_the_server_check_sees_the_edit_alone_and_then_the_merge()
    {
        _server.Write("{'a/':{'id':7}}");
        var servers = _server.Entries[^1].Hash;
        var added = _server.Admit(Signed("{'a/':{'text':'t'}}", _server.Start, hash => hash > servers));
        AssertAfters(Signed("{'a/':{'text':'t'},'a/text':'u'}", added, hash => hash < servers), "{'text':'u'}", "{'id':7,'text':'u'}");
    }

    [Fact]
    public void If_an_edit_makes_its_own_item_win_the_server_check_sees_the_edit_on_the_current_item_and_then_the_merge()
    {
        _server.Write("{'a/':{'id':7}}");
        var servers = _server.Entries[^1].Hash;
        var added = _server.Admit(Signed("{'a/':{'by':'ann'}}", _server.Start, hash => hash < servers));
        AssertAfters(Signed("{'a/':{'by':'ann'},'a/text':'u'}", added, hash => hash > servers), "{'id':7,'text':'u'}", "{'by':'ann','text':'u'}");
    }

    [Theory, InlineData("{'a/':true,'a/note':'x'}"), InlineData("{'a/note':'x'}")]
    public void The_server_check_sees_a_write_to_a_removed_item_as_a_new_item_with_its_leftover_properties(string fields)
    {
        _server.Write("{'a/':true,'a/paid':true}");
        _server.Admit(_server.Sign(RecordPayloads.Remove("a/")));
        Assert.Equal(new StoredItemChange("a", null, Json("{'note':'x','paid':true}")), Assert.Single(_server.Offer(_server.Sign(Set(fields))).Changes));
    }

    [Fact]
    public void The_server_check_sees_concurrent_decrements_go_below_zero_and_sees_both_applied_to_a_concurrent_reset()
    {
        var one = _server.Write("{'a/':{'stock':1}}");
        var sale = new AdditionMessages.Add("a", [("stock", -1)]);
        AssertAfters(_server.Sign(sale, one), "{'stock':0}");
        AssertAfters(_server.Sign(sale, one), "{'stock':-1}");
        AssertAfters(_server.Sign(Set("{'a/stock':10}"), one), "{'stock':8}");
    }

    [Fact]
    public void The_server_check_sees_the_start_value_of_a_new_counter_even_if_that_value_loses_its_conflict()
    {
        var added = _server.Write("{'a/':true}");
        _server.Write("{'a/':true,'a/n':1,'a/n/+':'1'}");
        AssertAfters(Loser("{'a/':true,'a/n':1000,'a/n/+':'1'}", added), "{'n':1001}", "{'n':2}");
    }

    [Fact]
    public void The_server_check_sees_an_item_replaced_by_a_number_without_leftover_properties_that_differ_only_in_case()
    {
        _server.Write("{'a/':true,'a/n':1,'a/N':2}");
        AssertAfters(_server.Sign(Set("{'a/':5}")), "5");
    }

    [Theory]
    [InlineData("{'a/':{'n':1},'a/note':'x'}", "{'n':1,'note':'x'}")]
    [InlineData("{'a/':{'n':1},'a/n':50,'a/n/+':'2'}", "{'n':3}")]
    [InlineData("{'new/':{'n':7}}", "{'n':7}")]
    [InlineData("{'large/':{'n':7},'large/note':'x'}", "{'n':7,'note':'x'}")]
    [InlineData("{'a/':{'other':1},'a/note':'x'}", null)]
    [InlineData("['no map']", null)]
    public void A_write_based_on_a_refused_write_is_shown_to_the_server_check_only_if_its_result_when_reapplied_is_certain(string fields, string? after)
    {
        _server.Write("{'a/':{'n':1}}");
        var entry = _server.Sign(Set(fields));
        var preview = new CollectionPreview(isList: false).Forecast(_server.Record, entry).Preview(entry, mayBeUndo: false);
        Assert.Equal(after is null ? null : Json(after), preview?.Changes.Cast<StoredItemChange>().Single().After);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Previewing_an_increment_reads_a_bounded_number_of_payloads_however_many_increments_are_concurrent(bool withStocktake)
    {
        const int Count = 300;
        var offline = _server.Write("{'a/':{'stock':0}}");
        var sale = new AdditionMessages.Add("a", [("stock", -1)]);
        if (withStocktake) _server.Write("{'a/stock':0}");
        for (int i = 0; i < Count; i++) _server.Admit(_server.Sign(sale));

        int readsBefore = _server.PayloadReads;
        for (int i = 1; i <= Count; i++)
        {
            var entry = _server.Sign(sale, offline);
            Assert.Equal(Literal.Map.Of(("stock", -Count - i)), ((StoredItemChange)Assert.Single(_server.Preview(entry).Changes)).After);
            offline = _server.Admit(entry);
        }
        Assert.InRange((_server.PayloadReads - readsBefore) / Count, 1, 25);

        // A feed reads the counter after each of these entries.
        readsBefore = _server.PayloadReads;
        int lastOnline = _server.Log.Count - Count - 1;
        for (int i = 1; i <= Count; i++)
        {
            var earlier = new PresentItems(_server.Record) { At = _server.Log.VersionOf(lastOnline, lastOnline + i) };
            Assert.Equal(Literal.Map.Of(("stock", -Count - i)), earlier.Get("a"));
        }
        Assert.InRange((_server.PayloadReads - readsBefore) / Count, 1, 25);
    }

    [Fact]
    public void Previewing_an_edit_or_a_move_in_a_large_list_with_a_long_history_reads_few_payloads()
    {
        _server.Admit(_server.Sign(new ListMessages.Begin()));
        for (int i = 0; i < 200; i++)
        {
            _server.Admit(_server.Sign(new ListMessages.Insert(int.MaxValue, [$"{i}"])));
            _server.Write($"{{'{i}/':{{'n':0}},'a/':{{'n':0}},'a/n':{i}}}");
        }
        Entry[] entries = [_server.Sign(Set("{'a/':{'n':0},'a/n':-1}")), _server.Sign(new ListMessages.Move("7", 100))];

        int readsBefore = _server.PayloadReads;
        Assert.Equal(["a", "7"], entries.Select(entry => Assert.Single(_server.Preview(entry).Changes).Key));
        Assert.InRange(_server.PayloadReads - readsBefore, 1, 8);
    }

    private Entry Loser(string fields, DagVersion at) => Signed(fields, at, hash => hash < _server.Entries[^1].Hash);

    // Signs with new nonces until the entry's hash decides its conflicts as wanted.
    private Entry Signed(string fields, DagVersion at, Func<ContentHash, bool> isWanted) =>
        Enumerable.Range(0, 10_000).Select(_ => _server.Sign(Set(fields), at)).First(entry => isWanted(entry.Hash));

    // Expects the written item, and then the merged one if it differs.
    private void AssertAfters(Entry entry, params string?[] expected) => Assert.Equal(
        expected.Select((item, i) => (item is null ? null : Json(item), i == 1)),
        _server.Offer(entry).Changes.Cast<StoredItemChange>().Select(change => (change.After, change.IsMerged)));
}
