using static Hhs.EntityFrameworkCore.Tests.Writing.BacklogApp;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>Holds the number of commands for additions. PostgreSQL gets all inserts of one save in one command, and SQLite gets each by itself.</summary>
[Trait("Category", "Long")]
public sealed class StatementCountTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task One_addition_with_a_reference_takes_thirteen_statements_and_no_savepoint()
    {
        await using var app = await StartAsync(Provider.Sqlite);
        Assert.Null(await app.Server.WriteAsync([NewTask("first")]));

        string[] statements = await app.StatementsOfAsync(() => app.Server.WriteAsync([NewTask("second")]));

        string[] expected =
        [
            "UPDATE", "SELECT",             // The scope's lock, and the pause.
            "SELECT", "SELECT",             // An earlier receipt, and an earlier use of the key.
            "SELECT", "SELECT",             // The visit's key, and its scope.
            "SELECT", "INSERT", "SELECT",   // The visit's values, the row, and its scope.
            "SELECT", "DELETE",             // The effects on the visit, and a former key of the row's id.
            "INSERT", "INSERT",             // The new key, and the receipt.
        ];
        Assert.Equal(expected, statements);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_further_addition_of_a_run_takes_one_command_even_if_it_has_another_parent()
    {
        await using var app = await StartAsync(Provider.Postgres);
        await app.Server.SaveAsync(db => db.AddRange(
            Enumerable.Range(1, 20).Select(days => new Visit { CarerId = 1, ClientId = 1, Start = CareDb.Morning.AddDays(days) })));
        Assert.Equal(1, await app.RunAsync(NewTask("first")));

        string[] ofThree = await app.StatementsOfAsync(() => AddAsync(3)), ofTwenty = await app.StatementsOfAsync(() => AddAsync(20));

        Assert.Equal((18 + 3, 18 + 20), (ofThree.Length, ofTwenty.Length));
        Assert.Equal(1 + 3 + 20, (await app.AddedTextsAsync()).Length);

        Task AddAsync(int count) => app.RunAsync(Enumerable.Range(3, count).Select(visit => NewTask("task", $"Visit:{visit}")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_takes_one_command_for_each_new_row_and_a_few_for_all()
    {
        const int Rows = TableQueries.BatchSize + 1;
        await using var app = await StartAsync(Provider.Postgres);
        var entry = new TestEntry();
        for (int row = 0; row < Rows; row++) entry.Add("VisitTask", new { visitId = "Visit:1", text = $"{row}" });

        string[] statements = await app.StatementsOfAsync(() => app.Server.WriteAsync(entry.Changes.Select(change => change with { Name = "carers/1" })));

        Assert.InRange(statements.Length, Rows, Rows + 30);
        Assert.Equal(Rows, (await app.AddedTextsAsync()).Length);
        Assert.Equal(Rows, await app.Server.WithDbAsync(db => db.Set<HhsKey>().CountAsync()));
    }
}
