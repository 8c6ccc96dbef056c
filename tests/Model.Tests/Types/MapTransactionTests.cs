using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types;

/// <summary>The parts and steps of a map's transaction are written and read within their bounds.</summary>
public sealed class MapTransactionTests
{
    [Fact]
    public void A_transaction_has_the_documented_form()
    {
        ItemStep[] steps = [new("b", Literal.Map.Of(("n", 0))), new("a"), new("b")];
        var operation = Assert.Single(TransactionPacker.TryPack([("a/", 1), ("b/", 2)], [], steps, out _)!);
        Assert.Equal("""{"action":"set","fields":{"a/":1,"b/":2,"~hhs-steps":[[1,"{\"n\":0}"],0,1],"~hhs-transaction":true}}""", $"{operation}");
    }

    [Theory]
    [InlineData(2_000, 0, 1, true), InlineData(2_001, 0, 1, false)]
    [InlineData(2, 61, 1, true), InlineData(2, 62, 1, false), InlineData(1, 62, 1, true)]
    [InlineData(32, 1, 65_000, true), InlineData(33, 1, 65_000, false), InlineData(2, 8, 65_000, true), InlineData(2, 9, 65_000, false)]
    public void A_transaction_is_refused_beyond_each_limit(int items, int properties, int size, bool fits)
    {
        (string, Literal)[] written =
        [
            .. from item in Enumerable.Range(0, items)
               from property in Enumerable.Range(0, properties + 1)
               select property == 0 ? ($"{item}/", (Literal)true) : ($"{item}/{property}", new string('x', size)),
        ];
        var parts = TransactionPacker.TryPack(written, [], [], out var why);
        if (fits) Assert.Equal(written.Select(field => field.Item1).Order(), parts!.SelectMany(ItemTransaction.FieldsOf).Order());
        else Assert.Equal((null, RejectCode.OverLimit), (parts, why.Code));
    }

    [Fact]
    public void A_transaction_has_at_most_2048_parts()
    {
        Assert.Equal(new(1, 2_048), TransactionPart.Read(new Literal.Array(1, 2_048)));
        Assert.Null(TransactionPart.Read(new Literal.Array(1, 2_049)));
    }

    [Theory]
    [InlineData(9_998, 1, true), InlineData(9_999, 1, false), InlineData(8, 65_000, true), InlineData(9, 65_000, false), InlineData(1, 65_536, false)]
    public void A_writer_keeps_only_the_last_steps_if_the_others_exceed_a_bound(int count, int size, bool areKept)
    {
        ItemStep[] steps = [.. Enumerable.Repeat(new ItemStep("b", Literal.Map.Of(("n", new string('x', size)))), count), new("b"), new("a")];
        var parts = TransactionPacker.TryPack([("a/", 1), ("b/", 2)], [], steps, out _)!;
        Assert.Equal(areKept ? steps : steps[^2..], TransactionSteps.Read(parts));
    }

    [Theory]
    [InlineData(10_001, 1, TransactionSteps.CountMax), InlineData(9, 65_000, 8)]
    public void A_reader_ignores_the_steps_beyond_a_bound(int count, int size, int read)
    {
        var step = new Literal.Array(0, $$"""{"n":"{{new string('x', size)}}"}""");
        var operation = ItemTransaction.Operation([("a/", 1), (TransactionSteps.Mark, new Literal.Array([.. Enumerable.Repeat(step, count)]))], []);
        Assert.Equal(read, TransactionSteps.Read([operation]).Count);
    }
}
