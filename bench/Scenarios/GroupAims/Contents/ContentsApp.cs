using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Files;
using Hhs.Groups;
using Hhs.Peer;

namespace Hhs.Bench.GroupAims;

/// <summary>The measured app of <see cref="ContentsScenario"/>. Each method prepares a work, and returns the part to measure.</summary>
/// <remarks>contents-page.mjs does the same in a page.</remarks>
internal sealed class ContentsApp(string folder, string relay) : IAsyncDisposable
{
    private readonly Dictionary<int, IGroup<House>> _booked = [];
    private readonly Dictionary<int, string> _positions = [];
    private TypingApps? _typing;
    private HhsPeer? _peer;
    private int _imports;

    /// <summary>Reads a <see cref="Work"/> from each line of the input, and prints its processor time in milliseconds.</summary>
    public static async Task ServeAsync(TextWriter output, string relay)
    {
        var temporary = Directory.CreateTempSubdirectory("hhs-bench-");
        await using (var app = new ContentsApp(temporary.FullName, relay))
        {
            while ((await Console.In.ReadLineAsync())?.Split(' ') is [var kind, var size, var writes])
            {
                var work = await app.PrepareAsync(Enum.Parse<WorkKind>(kind), int.Parse(size), int.Parse(writes));
                GC.Collect();
                double before = ProcessorSteps.Seconds();
                await work();
                output.WriteLine(FormattableString.Invariant($"{1000 * (ProcessorSteps.Seconds() - before)}"));
            }
        }
        temporary.Delete(recursive: true);
    }

    public async ValueTask DisposeAsync()
    {
        if (_typing is not null) await _typing.DisposeAsync();
        if (_peer is not null) await _peer.DisposeAsync();
    }

    private async Task<Func<Task>> PrepareAsync(WorkKind kind, int size, int writes) => await (kind switch
    {
        WorkKind.Type or WorkKind.TypePrivately => (await TypingAsync()).TypeAsync(isPrivate: kind == WorkKind.TypePrivately, size, writes),
        WorkKind.Return => (await TypingAsync()).ReturnAsync(size, writes),
        WorkKind.Book => BookAsync(size, writes),
        WorkKind.Import or WorkKind.ImportPlainly => ImportAsync(isPlain: kind == WorkKind.ImportPlainly, size),
        WorkKind.History => HistoryAsync(size, writes),
        WorkKind.Resume => ResumeAsync(size, writes),
        _ => throw new UnreachableException($"{kind}"),
    });

    private async Task<TypingApps> TypingAsync() => _typing ??= await TypingApps.StartAsync(folder, relay);

    // Each write moves a booking, so the map keeps its size.
    private async Task<Func<Task>> BookAsync(int items, int writes)
    {
        if (!_booked.TryGetValue(items, out var house))
        {
            house = _booked[items] = await House.OpenAsync(_peer ?? await RestartAsync("bookings"), $"house {items}");
            await house.Map(maps => maps.Bookings).PutAsync(Enumerable.Range(0, items).Select(number => KeyValuePair.Create(KeyOf(number), BookingOf(number))));
            await House.WhenSealedAsync(house);
        }
        return async () =>
        {
            for (int i = 0; i < writes; i++)
            {
                int number = Random.Shared.Next(items);
                var outcome = await house.TransactAsync((maps, change) => change.Put(maps.Bookings, KeyOf(number), BookingOf(number)));
                Require(await outcome.WhenFinalAsync(), "a booking was rolled back");
            }
        };
    }

    private async Task<Func<Task>> ImportAsync(bool isPlain, int rows)
    {
        string file = Path.Combine(folder, "expenses.csv");
        await File.WriteAllLinesAsync(file, Enumerable.Range(0, rows).Select(LineOf).Prepend("key,date,category,text,amount,paid by"));
        var peer = await RestartAsync($"import {_imports++}");
        var house = isPlain ? null : await House.OpenAsync(peer);
        return async () =>
        {
            var report = await (house?.Map(maps => maps.Expenses) ?? peer.Map<Expense>("expenses")).ImportAsync(file);
            Require(report.Added == rows, $"the import gave: {report}");
            if (house is not null) await House.WhenSealedAsync(house);
        };
    }

    private async Task<Func<Task>> HistoryAsync(int items, int writes)
    {
        var house = await ReopenAsync(items, writes);
        return async () => Require((await house.HistoryAsync(maps => maps.Expenses, KeyOf(0))).Count >= Math.Min(writes, 100), "writes are missing");
    }

    private async Task<Func<Task>> ResumeAsync(int items, int writes)
    {
        var house = await ReopenAsync(items, writes);
        return async () => Require(!(await house.FeedAsync(_positions[items]).FirstAsync()).IsGap, "the feed has a gap");
    }

    // After a start, the device has no state of an ended chapter in memory. So it must load the oldest, and judge all kept writes again.
    private async Task<IGroup<House>> ReopenAsync(int items, int writes)
    {
        string store = $"past {items}";
        if (!_positions.ContainsKey(items)) _positions[items] = await WritePastAsync(await House.OpenAsync(await RestartAsync(store, relay)), items, writes);
        var house = await House.OpenAsync(await RestartAsync(store));
        await house.Map(maps => maps.Expenses).GetAsync(KeyOf(0));
        return house;
    }

    // Returns the position before the last write.
    private static async Task<string> WritePastAsync(IGroup<House> house, int items, int writes)
    {
        var expenses = house.Map(maps => maps.Expenses);
        await expenses.PutAsync(Enumerable.Range(0, items).Select(number => KeyValuePair.Create(KeyOf(number), ExpenseOf(number))));
        await House.WhenSealedAsync(house);
        await house.ForgetAsync();
        for (int i = 1; i <= writes; i++) await expenses.PutAsync(KeyOf(0), ExpenseOf(i));
        await House.WhenSealedAsync(house);

        // Closing an invitation ends the chapter.
        await house.InviteAsync(MemberRight.Write);
        await house.CloseLinkAsync((await house.LinksAsync())[0].Link);
        return (await house.HistoryAsync(maps => maps.Expenses, KeyOf(0)))[1].Position;
    }

    private async Task<HhsPeer> RestartAsync(string store, params string[] peers)
    {
        if (_peer is not null) await _peer.DisposeAsync();
        _peer = new() { Folder = Path.Combine(folder, store), Peers = peers };
        await _peer.OpenAsync();
        return _peer;
    }

    private static string KeyOf(int number) => $"V{number}";

    private static Booking BookingOf(int number) => new($"member {number / 3}", DateTimeOffset.UtcNow.AddDays(1 + Random.Shared.NextDouble()));

    private static Expense ExpenseOf(int number) =>
        new(new DateOnly(2024, 1, 1).AddDays(number % 1000), $"Category {number % 7}", $"Invoice {number}", (100 + number) / 100m, $"A{number % 30}");

    private static string LineOf(int number)
    {
        var (date, category, text, amount, paidBy) = ExpenseOf(number);
        return string.Create(CultureInfo.InvariantCulture, $"{KeyOf(number)},{date:O},{category},{text},{amount},{paidBy}");
    }

    private static void Require(bool holds, string failure)
    {
        if (!holds) throw new InvalidOperationException(failure);
    }
}
