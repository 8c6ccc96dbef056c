using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The map of <see cref="StoredClubs"/> that needs format 2.</summary>
/// <remarks>It has a decimal, a time, an order, a text, a kept history, and a rule with <c>where</c>.</remarks>
internal sealed class StoredBills(IGroup<StoredBills.Books> books)
{
    public sealed record Bill(string Kind, decimal Amount, DateTimeOffset Booked, string Notes = "", string? Place = null);

    public sealed record Books(MapMember<Bill> Bills);

    public static async Task<StoredBills> OpenAsync(HhsPeer device) => new(await device.Groups.OpenAsync<Books>("club", cancel: Cancel));

    public async Task WriteBeforeBaseAsync()
    {
        await Bills.PutAsync("roof", new("repair", 12.50m, Booked, "The roof leaks."), Cancel);
        await Bills.PutAsync("wall", new("repair", 7m, Booked), Cancel);
        await Bills.UpdateAsync("roof", bill => bill with { Amount = 13.75m }, Cancel);
        await TypeAsync(4, "old ");
        await Eventually.Holds(() => books.IsFinalAsync(all => all.Bills, "roof", Cancel), "the bill is final");
    }

    public async Task WriteAfterBaseAsync()
    {
        await TypeAsync(18, " badly");
        await books.TransactAsync((all, tx) => tx.Move(all.Bills, "wall", before: "roof"), Cancel);
    }

    /// <summary>Ann types at the start, and Bob at the end.</summary>
    public Task TypeOfflineAsync(string name) => name == "ann" ? TypeAsync(0, "Ann: ") : TypeAsync(FinalNotes.Length, " Bob agrees.");

    public async Task RequireWholeAsync()
    {
        var roof = (await books.ReadFinalAsync(all => all.Bills, Cancel))["roof"];
        Assert.Equal((13.75m, Booked, FinalNotes), (roof.Amount, roof.Booked, roof.Notes));
        Assert.Equal(["wall", "roof"], (await Bills.ToDictionaryAsync(Cancel)).Keys);
        Assert.Equal("Two of a kind.", await WhyRefusedAsync(new("repair", 1m, Booked)));
        Assert.Equal("Book the past.", await WhyRefusedAsync(new("fee", 1m, Booked.AddYears(100))));

        var changes = (await books.HistoryAsync(all => all.Bills, "roof", cancel: Cancel)).SelectMany(write => write.ChangesOf(all => all.Bills));
        var amounts = changes.Select(change => (change.Before?.Amount, change.After?.Amount)).Where(pair => pair.Item1 != pair.Item2);
        Assert.Equal([(12.50m, 13.75m), (null, 12.50m)], amounts);
    }

    public Task HasOfflineTypingAsync() => Eventually.Holds(
        async () => (await books.ReadFinalAsync(all => all.Bills, Cancel))["roof"].Notes == $"Ann: {FinalNotes} Bob agrees.", "the typing of both is final");

    private Task<string?> WhyRefusedAsync(Bill bill) => books.WhyRefusedAsync((all, tx) => tx.Put(all.Bills, "door", bill), Cancel);

    private async Task TypeAsync(int index, string text) =>
        await (await books.TextAsync(all => all.Bills, "roof", bill => bill.Notes, Cancel)).InsertAsync(index, text, Cancel);

    private IReplicatedMap<Bill> Bills => books.Map(all => all.Bills);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public const string Rules = """
        { "fields": { "kind": "string", "amount": "decimal(2)", "booked": "time", "notes": "text", "place": "order" }, "history": true,
          "add": { "Two of a kind.": "size(new.Bills.where('kind', after.kind)) <= 2", "Book the past.": "after.booked < now" }, "edit": {} }
        """;

    private const string FinalNotes = "The old roof leaks badly.";

    private static readonly DateTimeOffset Booked = new(2026, 12, 1, 9, 30, 0, TimeSpan.Zero);
}
