using System.Globalization;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>A fault of the database rejects no work, although its error has the code of a bad value.</summary>
[Trait("Category", "Long")]
public sealed class OperatorFaultTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_addition_waits_while_a_sequence_is_behind_its_table()
    {
        await using var app = await TicketApp.StartAsync(Provider.Postgres);
        await app.SqlAsync($"""alter table "Ticket" rename constraint "PK_Ticket" to other_name; {PostgresAudit}""");

        await app.AssertWaitsAsync(ImportTickets("n", "-n"), Restart("Ticket", 1000), "Ticket.Id is taken");
        await app.AssertWaitsAsync(ImportTickets("-n", "n"), "select setval('numbers', 1000)", "Ticket.Number is taken");
        await app.AssertWaitsAsync("""insert into "Message" select n, '' from generate_series(1, 900) n on conflict do nothing""",
            Restart("Message", 1000), "Message.Id is taken");
        await app.AssertWaitsAsync("insert into audit (id) select generate_series(1, 900) on conflict do nothing",
            "select setval('audit_id_seq', 1000)", "audit.id is taken");
        // HiLo gives out 33 ids in each attempt.
        await app.AssertWaitsAsync("""insert into "Voucher" select n, 9, '' from generate_series(1, 900) n on conflict do nothing""",
            "select setval('vouchers', 1001)", "PK_Voucher", new TestEntry().Add("Voucher", new { title = "HiLo" }));

        static string ImportTickets(string id, string number) => $"""
            insert into "Ticket" ("Id", "Number", "RepId", "Title", "Day", "Size")
            select {id}, {number}, 9, 'import ' || {id}, now(), 0 from generate_series(2, 900) n on conflict do nothing
            """;
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite), InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public async Task An_addition_waits_while_a_table_requires_a_column_that_the_model_lacks(Provider provider)
    {
        await using var app = await TicketApp.StartAsync(provider);
        foreach (string table in (string[])["Ticket", "Message", "HhsKey"])
        {
            string fault = $"""alter table "{table}" add column "Region" integer not null default 1;""" + (provider == Provider.Sqlite
                ? $"pragma writable_schema = on; update sqlite_schema set sql = replace(sql, 'not null default 1', 'not null') where name = '{table}';"
                : $"""alter table "{table}" alter column "Region" drop default""");
            await app.AssertWaitsAsync(fault, $"""alter table "{table}" drop column "Region" """, "Region");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_required_column_of_a_triggers_table_refuses_only_a_null_that_can_be_the_devices()
    {
        await using var app = await TicketApp.StartAsync(Provider.Postgres);
        await app.SqlAsync(PostgresAudit);
        await app.AssertWaitsAsync("alter table audit add column region text not null", "alter table audit drop column region", "audit.region is required",
            new TestEntry().Add("Ticket", new { title = "whole", notes = "notes", number = 50 }));

        await app.SqlAsync("alter table audit alter column notes set not null");
        Assert.Equal(ErrorCodes.Required.Reason, await app.WriteAsync(new TestEntry().Add("Ticket", new { title = "no notes" })));

        await app.SqlAsync("alter table audit alter column notes drop not null, alter column remarks set not null");
        var unclear = new TestEntry().Add("Ticket", new { title = "no notes" });
        await app.FailUntilOverdueAsync(unclear);
        Assert.Equal(FailedWrite.Reason, await app.WriteAsync(unclear));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public async Task An_addition_waits_for_the_partition_of_a_near_day_but_not_for_that_of_a_distant_one(Provider provider)
    {
        await using var app = await TicketApp.StartAsync(provider);
        bool isPostgres = provider == Provider.Postgres;
        string fault = isPostgres
            ? $"""
                alter table "Ticket" rename to former;
                create table "Ticket" (like former including defaults including identity) partition by range ("Day");
                create table first_part partition of "Ticket" for values from (minvalue) to ('{DayIn(2)}');
                insert into "Ticket" select * from former; {Restart("Ticket", 10)}
                """
            : $"""
                alter table Ticket drop index IX_Ticket_Title, drop index IX_Ticket_Number, drop primary key, add primary key (Id, Day);
                alter table Ticket partition by range columns (Day) (partition first_part values less than ('{DayIn(2)}'))
                """;
        string repair = isPostgres
            ? $"""create table next_part partition of "Ticket" for values from ('{DayIn(2)}') to ('{DayIn(63)}')"""
            : $"alter table Ticket add partition (partition next_part values less than ('{DayIn(63)}'))";

        await app.AssertWaitsAsync(fault, repair, "A partition for the row is missing", new TestEntry().Add("Ticket", new { title = "near", day = DayIn(61) }));

        var distant = new TestEntry().Add("Ticket", new { title = "distant", day = DayIn(65) });
        await app.FailUntilOverdueAsync(distant);
        Assert.Equal(FailedWrite.Reason, await app.WriteAsync(distant));
        if (!isPostgres) return;
        await app.AssertWaitsAsync("""alter table "Ticket" add column region text not null default ''; alter table "Ticket" alter region drop default""",
            """alter table "Ticket" drop column region""", "Ticket.region is required", new TestEntry().Add("Ticket", new { title = "in a partition" }));

        static string DayIn(int days) => DateTime.UtcNow.AddDays(days).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_addition_waits_while_a_sequence_has_outgrown_its_column_or_its_property()
    {
        await using var app = await TicketApp.StartAsync(Provider.Postgres);
        await app.SqlAsync($"""
            {PostgresAudit}; alter sequence audit_id_seq as bigint; create sequence wide;
            alter table "Ticket" alter "Id" drop identity, alter "Id" set default nextval('wide');
            alter table "Message" alter "Id" type bigint
            """);

        await app.AssertWaitsAsync($"select setval('wide', {int.MaxValue})", "select setval('wide', 100)", "Ticket.Id have outgrown");
        await app.AssertWaitsAsync($"select setval('audit_id_seq', {int.MaxValue})", "alter table audit alter id type bigint", "audit.id have outgrown");
        await app.AssertWaitsAsync(Restart("Message", int.MaxValue + 1L), Restart("Message", 100), "Message.Id have outgrown");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite), InlineData(Provider.MySql)]
    public async Task An_addition_waits_while_the_next_id_is_too_large_for_its_property(Provider provider)
    {
        await using var app = await TicketApp.StartAsync(provider);
        foreach (string table in (string[])["Ticket", "Message"])
        {
            var (fault, repair) = provider == Provider.Sqlite
                ? ($"update sqlite_sequence set seq = {int.MaxValue} where name = '{table}'", $"update sqlite_sequence set seq = 100 where name = '{table}'")
                : ($"alter table {table} modify Id bigint auto_increment; {MySqlLastRowOf(table)}",
                    $"delete from {table} where Id = {int.MaxValue}; alter table {table} auto_increment = 1, algorithm = copy");
            await app.AssertWaitsAsync(fault, repair, $"{table}.Id have outgrown");
        }

        static string MySqlLastRowOf(string table) => table == "Message"
            ? $"insert into Message values ({int.MaxValue}, '')"
            : $"insert into Ticket (Id, RepId, Title, Day, Size) values ({int.MaxValue}, 9, 'last', now(), 0)";
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite), InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public async Task A_devices_own_values_are_still_refused_and_hold_back_no_other_user(Provider provider)
    {
        await using var app = await TicketApp.StartAsync(provider);
        string own = TestEntry.NewKey("Ticket");
        Assert.Null(await app.WriteAsync(new TestEntry().Add("Profile", new { title = "first" }).Add(own, new { title = "own", number = 3 })));
        Assert.Null(await app.WriteAsync(new TestEntry().Add("Ticket", new { title = "ahead", number = 2 })));

        TestEntry[] duplicates =
        [
            new TestEntry().Add("Profile", new { title = "second" }),
            new TestEntry().Add("Ticket", new { title = "own", number = 70 }),
            new TestEntry().Add("Ticket", new { title = "new", number = 2 }),
            new TestEntry().Edit(own, new { number = 3 }, new { number = 2 }),
        ];
        foreach (var duplicate in duplicates) Assert.Equal(ErrorCodes.Duplicate.Reason, await app.WriteAsync(duplicate));
        Assert.NotNull(await app.WriteAsync(new TestEntry().Add("Ticket", new { title = "large", number = 71, size = long.MaxValue })));

        // On PostgreSQL, the sequence meets the two numbers that rep 1 has chosen, and passes them.
        var other = new TestEntry(rep: 2).Add("Ticket", new { title = "other" });
        if (provider == Provider.Postgres) await Assert.ThrowsAsync<InvalidOperationException>(() => app.WriteAsync(other));
        Assert.Null(await app.WriteAsync(other));
    }

    private static string Restart(string table, long next) => $"""alter table "{table}" alter "Id" restart with {next}""";

    private const string PostgresAudit = """
        create table audit (id serial primary key, notes text, remarks text);
        create function audit() returns trigger language plpgsql as $$ begin
            insert into audit (notes, remarks) values (new."Notes", new."Notes");
            return new;
        end $$;
        create trigger audit after insert on "Ticket" for each row when (new."RepId" = 1) execute function audit()
        """;
}
