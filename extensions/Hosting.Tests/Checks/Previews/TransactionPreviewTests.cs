using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Previews.PreviewedRecord;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>The check and the feed see each row of a transaction once, and never its mark.</summary>
public sealed class TransactionPreviewTests
{
    private readonly PreviewedRecord _map = new();

    public TransactionPreviewTests() => _map.Offer(_map.Sign(Set("{'a/':{'n':1},'b/':{'n':1}}")));

    [Fact]
    public void A_transaction_shows_its_removals_to_the_check_and_the_feed_and_its_echo_shows_nothing()
    {
        string cursor = (string)new FeedMessages.GetEnd().Answer(_map.Record, _map.Heads);
        var changes = _map.Offer(_map.Sign(Set("{'c/':{'n':2},'~hhs-removed':['a']}"))).Changes.Cast<StoredItemChange>();
        Assert.Equal([("c", false, true), ("a", true, true)], changes.Select(change => (change.Key, change.After is null, change.IsInTransaction)));
        Assert.Null(new PresentItems(_map.Record).Get("a"));

        var echo = _map.Sign(ItemTransaction.Echo(["a"]));
        Assert.True(OncePerWrite(echo).IsEmpty);
        _map.Offer(echo);
        var page = ReadFeed(cursor);
        Assert.Equal(["a", "c"], page.Changes.Select(change => Assert.IsType<FeedMessages.TransactionItem>(change).Key));
        Assert.Empty(ReadFeed($"{page.To}").Changes);
        Assert.Equal(["a/", "b/", "c/"], _map.Record.AllFieldNames.Order());
    }

    [Fact]
    public void A_false_echo_is_checked_as_a_removal() =>
        Assert.Equal("b", Assert.Single(OncePerWrite(_map.Sign(ItemTransaction.Echo(["b"]))).Changes).Key);

    [Theory]
    [InlineData("'~hhs-transaction':'data'")]
    [InlineData("'~hhs-transaction':true,'~hhs-removed':'data'")]
    [InlineData("'~hhs-removed':[]")]
    [InlineData("'~hhs-removed':['a',{'data':1}]")]
    [InlineData("'~hhs-removed':['a','a']")]
    [InlineData("'~hhs-removed':['']")]
    [InlineData("'~hhs-removed':['c']")]
    [InlineData("'~hhs-removed':['a'],'a/hidden':1")]
    [InlineData("'~hhs-transaction':true,'other':1")]
    [InlineData("'~hhs-transaction':true,'~hhs-steps':'data'")]
    [InlineData("'~hhs-transaction':true,'~hhs-steps':[[0,{'data':1}]]")]
    [InlineData("'~hhs-transaction':true,'~hhs-part':[1,1]")]
    [InlineData("'~hhs-transaction':true,'~hhs-part':[3,2]")]
    [InlineData("'~hhs-transaction':true,'~hhs-part':[1,2049]")]
    public void An_entry_with_a_malformed_mark_is_refused_whole(string mark) =>
        Assert.Contains("belongs to no item", Assert.Single(_map.Preview(_map.Sign(Set($"{{'c/':1,{mark}}}"))).Refusals).Reason);

    [Theory]
    [InlineData(63, 0), InlineData(64, 1)]
    public void A_transaction_can_remove_63_rows(int count, int refusals)
    {
        var operation = ItemTransaction.Operation([], [.. Enumerable.Range(0, count).Select(number => $"{number}")]);
        Assert.Equal(refusals, _map.Preview(_map.Sign(operation)).Refusals.Count);
    }

    [Theory]
    [InlineData(2_000, 0), InlineData(2_001, 1)]
    public void The_parts_of_a_transaction_can_change_2000_rows(int count, int refusals)
    {
        var keys = Enumerable.Range(0, count).Select(number => $"{number}").Chunk(60).ToList();
        var parts = keys.Select((some, i) => ItemTransaction.Operation([(TransactionPart.Mark, new TransactionPart(i + 1, keys.Count).ToLiteral())], some));
        Assert.Equal(refusals, new CollectionPreview(isList: false).Of(_map.Record, [.. parts.Select(part => _map.Sign(part))]).Refusals.Count);
    }

    [Theory]
    [InlineData("-1"), InlineData("2"), InlineData("0.5"), InlineData("1e300"), InlineData("0")]
    [InlineData("[0,'']"), InlineData("[0,'[1]']"), InlineData("[0,'{']"), InlineData("[0,'{}']"), InlineData("[9,'{\\'n\\':1}']")]
    [InlineData("[0,'{\\'\\u006eull\\':true}']")]
    public void A_step_that_makes_no_sense_is_left_out(string step)
    {
        var entry = _map.Sign(Set($"{{'c/':1,'d/':1,'~hhs-transaction':true,'~hhs-steps':[{step},1,0]}}"));
        Assert.Equal([new("d"), new("c")], ((StoredItemChange)OncePerWrite(entry).Changes[0]).Steps!);
    }

    [Fact]
    public void A_stray_field_in_a_later_part_refuses_the_whole_transaction()
    {
        string[] parts = ["{'c/':1,'~hhs-part':[1,2],'~hhs-transaction':true}", "{'other':1,'~hhs-part':[2,2],'~hhs-transaction':true}"];
        var preview = new CollectionPreview(isList: false).Of(_map.Record, [.. parts.Select(fields => _map.Sign(Set(fields)))]);
        Assert.Equal([new("", "The field 'other' belongs to no item.")], preview.Refusals);
    }

    [Fact]
    public void A_forecast_does_not_show_a_part_alone()
    {
        var part = _map.Sign(Set("{'c/':{'n':1},'~hhs-transaction':true,'~hhs-part':[1,2]}"));
        Assert.Null(new CollectionPreview(isList: false).Forecast(_map.Record, part).Preview(part, mayBeUndo: false));
    }

    [Fact]
    public void The_mark_for_unseen_values_does_not_turn_the_additions_of_a_transaction_into_edits()
    {
        var replay = Set("{'a/':{'n':1},'a/n':2,'c/':{'n':1},'~hhs-transaction':true}").With("nonce", "^0123456789AAAAAAAAreplayed~ ");
        var writes = OncePerWrite(_map.Sign(replay)).Changes.Select(change => ((StoredItemChange)change).Write!);
        Assert.Equal([(true, true), (false, false)], writes.Select(write => (write.IsEdit, write.IsSeenErased)));
    }

    [Fact]
    public void A_forecast_assumes_no_row_of_a_refused_transaction()
    {
        var refused = _map.Sign(Set("{'a/':{'n':1},'a/n':2,'c/':{'n':1},'d/':1,'~hhs-transaction':true}"));
        var forecast = new CollectionPreview(isList: false).Forecast(_map.Record, refused);
        forecast.Preview(refused, mayBeUndo: false);
        forecast.Assume([new("d", "No.")]);

        var edit = forecast.Preview(_map.Sign(Set("{'a/':{'n':1},'a/m':1}")), mayBeUndo: false)!;
        Assert.Equal(Json("{'m':1,'n':1}"), ((StoredItemChange)edit.Changes.Single()).After);
        Assert.Null(forecast.Preview(_map.Sign(Set("{'c/':{'n':1},'c/n':2}")), mayBeUndo: false));
    }

    private FeedMessages.Page ReadFeed(string cursor) => (FeedMessages.Page)new FeedMessages.ReadWrites(cursor).Answer(_map.Record, _map.Heads);

    private ProposedWrite OncePerWrite(Entry entry) => new CollectionPreview(isList: false) { IsOncePerWrite = true }.Of(_map.Record, entry);
}
