using System.Data.Common;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Files;
using Hhs.Groups;
using Hhs.Model.Hashing;
using Hhs.Sql;

// Three devices in one process, with their data in memory. Ann is the chair, and her device seals. Bob is the treasurer, and Cy is a resident.
string rules = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "rules.json"));
string workbook = Path.Combine(AppContext.BaseDirectory, "books.xlsx");
await using var annsDevice = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
await using var bobsDevice = await HhsNode.StartAsync(new());
await using var cysDevice = await HhsNode.StartAsync(new());

var ann = await annsDevice.Groups.OpenAsync<House>("house", rules);
string invitation = await ann.InviteAsync(MemberRight.Write, uses: 2);
var bob = await bobsDevice.Groups.JoinAsync<House>("house", invitation);
var cy = await cysDevice.Groups.JoinAsync<House>("house", invitation);
await ann.SetRightAsync(bob.Me, MemberRight.Manage);
await ann.Map(h => h.Flats).ImportAsync(workbook, new() { Sheet = "Flats", Key = "Flat" });
var setup = await ann.TransactAsync((h, tx) => tx
    .Put(h.Residents, ann.Me, new("Ann", "A1")).Put(h.Residents, bob.Me, new("Bob", "A2")).Put(h.Residents, cy.Me, new("Cy", "B1"))
    .Put(h.Agenda, "budget", new("The budget")).Put(h.Agenda, "roof", new("The roof", "The roof leaks."))
    .Put(h.Proposals, "roof", new("Renew the roof?", Closes: DateTimeOffset.Now.AddDays(7)))
    .Put(h.Proposals, "shed", new("Build a shed?", Closes: DateTimeOffset.Now.AddDays(-1))));
await WhenAllHaveAsync(setup.Entry);

Console.WriteLine("Bob imports his workbook, and each expense is shared by floor area.");
var flats = await bob.ReadAsync(h => h.Flats);
var report = await bob.Map(h => h.Expenses).ImportAsync(workbook, new() { Sheet = "Expenses", Key = "Voucher" }, expense => expense.SharedBy(flats));
Console.WriteLine($"  {report}");
foreach (var (line, why) in report.Problems) Console.WriteLine($"  line {line}: {why}");
await bob.WatchStatusAsync().FirstAsync(status => status is { Unsent: 0, Unsealed: 0 });

Console.WriteLine("The plumber's bill V4 was 100.00, not 1000.00.");
var bill = (await ann.ReadAsync(h => h.Expenses))["V4"] with { Amount = 100 };
await TryAsync("Ann corrects only the amount", ann.Map(h => h.Expenses).PutAsync("V4", bill));
var correction = await ann.TransactAsync((h, tx) => tx.Put(h.Expenses, "V4", bill.SharedBy(flats)));
await WhenAllHaveAsync(correction.Entry);

Console.WriteLine("She corrects the shares too. Cy asks who has changed that amount, and when.");
var residents = await cy.ReadAsync(h => h.Residents);
foreach (var write in await cy.HistoryAsync(h => h.Expenses, "V4"))
{
    var change = write.ChangesOf(h => h.Expenses).Single();
    Console.WriteLine($"  {write.Time:u} {residents[write.Author!].Name}: {change.After?.Amount:F2}");
}

Console.WriteLine("The report for 2026, by category and by flat.");
await PrintAsync(cy.QueryAsync($"select category, sum(amount) from Expenses where date like '2026-%' group by 1"));
await PrintAsync(cy.QueryAsync($"""
    select share.value ->> 'flat', sum(share.value ->> 'amount') from Expenses, json_each(shares) share where date like '2026-%' group by 1
    """));

Console.WriteLine("Cy books the laundry, and votes.");
foreach (int days in (int[])[1, 2, 3, 4])
{
    var start = new DateTimeOffset(DateTime.UtcNow.Date).AddDays(days).AddHours(18);
    await TryAsync($"Booking {days}", cy.Map(h => h.Bookings).PutAsync($"{start.ToUnixTimeSeconds()}", new(cy.Me, start)));
}
foreach (var (key, proposal) in await cy.ReadAsync(h => h.Proposals))
    await TryAsync(proposal.Question, cy.Map(h => h.Ballots).PutAsync($"{key}:{residents[cy.Me].Flat}", new(key, Yes: true)));

Console.WriteLine("Cy and Ann type the minutes at once, and Ann puts the roof first.");
var cysMinutes = await cy.TextAsync(h => h.Agenda, "roof", topic => topic.Minutes);
var annsMinutes = await ann.TextAsync(h => h.Agenda, "roof", topic => topic.Minutes);
var cysTyping = await cysMinutes.InsertAsync(15, " Cy calls a roofer.");
await annsMinutes.InsertAsync(4, "old ");
var move = await ann.TransactAsync((h, tx) => tx.Move(h.Agenda, "roof", before: "budget"));
await WhenAllHaveAsync(cysTyping);
await WhenAllHaveAsync(move.Entry);
foreach (var topic in (await bob.Map(h => h.Agenda).ToDictionaryAsync()).Values) Console.WriteLine($"  {topic.Title}. {topic.Minutes}".TrimEnd());

// Devices sync by themselves. This program waits for that only because its next step is another person's.
async Task WhenAllHaveAsync(ContentHash id)
{
    foreach (var member in (IGroup<House>[])[ann, bob, cy]) await member.FeedAsync().FirstAsync(write => write.Id == id);
}

static async Task TryAsync(string what, Task write)
{
    try
    {
        await write;
        Console.WriteLine($"  {what} - done");
    }
    catch (TransactionRefusedException refusal)
    {
        Console.WriteLine($"  {what} - {refusal.Message}");
    }
}

static async Task PrintAsync(Task<DbDataReader> query)
{
    await using var rows = await query;
    while (await rows.ReadAsync()) Console.WriteLine($"  {rows.GetString(0),-8} {rows.GetDouble(1),8:F2}");
}
