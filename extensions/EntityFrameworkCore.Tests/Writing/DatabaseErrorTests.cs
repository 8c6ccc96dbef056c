using System.ComponentModel.DataAnnotations;
using System.Data.Common;
using System.Data.SqlTypes;
using Hhs.EntityFrameworkCore.Tests.Mapping;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class DatabaseErrorTests
{
    [Theory]
    [InlineData("23505", "", Duplicate)]
    [InlineData("23503", "", DatabaseErrors.InUse)]
    [InlineData("22003", "", Invalid)]
    [InlineData("P0001", "exec_stmt_raise", Refused)]
    [InlineData("42501", "ExecWithCheckOptions", Refused)]
    [InlineData("42501", "exec_stmt_raise", Refused)]
    [InlineData("42501", "aclcheck_error", "Outage")]
    [InlineData("42P01", "", "Outage")]
    [InlineData("42703", "", "Outage")]
    [InlineData("2200H", "", "Outage")]
    [InlineData("53100", "", "Outage")]
    [InlineData("25006", "", "Outage")]
    [InlineData("25006", "exec_stmt_raise", "Temporary")]
    [InlineData("57P01", "", "Temporary")]
    [InlineData("57014", "", "Temporary")]
    [InlineData("55P03", "", "Temporary")]
    [InlineData("40001", "", "Race")]
    [InlineData("40P01", "", "Race")]
    [InlineData("23514", "ExecConstraints", Refused)]
    [InlineData("23514", "ExecFindPartition", "Unknown")]
    [InlineData("21000", "", "Unknown")]
    [InlineData("54001", "", "Unknown")]
    public void An_error_of_PostgreSQL_has_its_meaning(string state, string routine, string expected) =>
        AssertMeaning(expected, new PostgresException("secret", "ERROR", "ERROR", state, routine: routine));

    [Theory]
    [InlineData(2067, "", Duplicate)]
    [InlineData(787, "FOREIGN KEY constraint failed", DatabaseErrors.InUse)]
    [InlineData(1811, "FOREIGN KEY constraint failed", DatabaseErrors.InUse)]
    [InlineData(1811, "secret", Refused)]
    [InlineData(1, "malformed JSON", Invalid)]
    [InlineData(1, "no such table: main.Audit", "Outage")]
    [InlineData(1, "table Visits has no column named Notes", "Outage")]
    [InlineData(13, "", "Outage")]
    [InlineData(8, "", "Outage")]
    [InlineData(778, "", "Outage")]
    [InlineData(5, "", "Temporary")]
    [InlineData(1, "too many levels of trigger recursion", "Unknown")]
    public void An_error_of_SQLite_has_its_meaning(int code, string message, string expected) =>
        AssertMeaning(expected, new SqliteException(message, code & 0xFF, code));

    [Theory]
    [InlineData(2627, 14, "", Duplicate)]
    [InlineData(547, 16, "The DELETE statement conflicted with the REFERENCE constraint \"FK_a\".", DatabaseErrors.InUse)]
    [InlineData(547, 16, "The INSERT statement conflicted with the FOREIGN KEY SAME TABLE constraint \"FK_a\".", DatabaseErrors.InUse)]
    [InlineData(547, 16, "The INSERT statement conflicted with the CHECK constraint \"CK_REFERENCE\".", Refused)]
    [InlineData(33504, 16, "", Refused)]
    [InlineData(50000, 18, "", Refused)]
    [InlineData(8115, 16, "converting expression to data type int", Invalid)]
    [InlineData(8115, 16, "converting IDENTITY to data type int", "Outage")]
    [InlineData(208, 16, "", "Outage")]
    [InlineData(9002, 17, "", "Outage")]
    [InlineData(-2, 11, "", "Temporary")]
    [InlineData(10054, 20, "", "Temporary")]
    [InlineData(40613, 14, "", "Temporary")]
    [InlineData(1205, 13, "", "Race")]
    [InlineData(512, 16, "", "Unknown")]
    public void An_error_of_SQL_Server_has_its_meaning(int number, byte severity, string message, string expected) =>
        AssertMeaning(expected, new SqlException(number, severity, message));

    [Theory]
    [InlineData(1062, "Duplicate entry '7' for key 'Visits.PRIMARY'", Duplicate)]
    [InlineData(1264, "", Invalid)]
    [InlineData(1292, "", Invalid)]
    [InlineData(1054, "Unknown column 'Infinity' in 'field list'", Invalid)]
    [InlineData(1054, "Unknown column 'NaN' in 'field list'", Invalid)]
    [InlineData(1406, "", "A value is too long.")]
    [InlineData(1644, "", Refused)]
    [InlineData(1062, "Duplicate entry '2147483647' for key 'Visits.PRIMARY'", "Outage")]
    [InlineData(1114, "", "Outage")]
    [InlineData(1146, "", "Outage")]
    [InlineData(1054, "Unknown column 'Notes' in 'field list'", "Outage")]
    [InlineData(1290, "", "Outage")]
    [InlineData(3989, "", "Outage")]
    [InlineData(0, "", "Temporary")]
    [InlineData(1205, "", "Temporary")]
    [InlineData(1020, "", "Race")]
    [InlineData(1213, "", "Race")]
    [InlineData(167, "", "Outage")]
    [InlineData(1364, "", "Outage")]
    [InlineData(1242, "", "Unknown")]
    public void An_error_of_MySQL_has_its_meaning_without_a_state(int number, string message, string expected) =>
        AssertMeaning(expected, new MySqlException(number, message));

    [Fact]
    public void An_error_outside_the_database_has_its_meaning()
    {
        AssertMeaning(Invalid, new SqlTypeException());
        AssertMeaning(Invalid, new OverflowException());
        AssertMeaning("Too short.", new ValidationException("Too short."));
        AssertMeaning("Temporary", new NpgsqlException("the connection is broken"));
        AssertMeaning("Temporary", new InvalidOperationException("wrapped", new HttpRequestException()));
        AssertMeaning("Unknown", new NotSupportedException());
        Assert.Null(DatabaseErrors.ReasonOf(new SaveFailedException(new ArgumentException("a bug")), WriteStage.Writing, null));
    }

    [Fact]
    public void A_statement_that_changes_no_row_is_repeated_and_then_refused()
    {
        var error = new DbUpdateConcurrencyException();
        Assert.Equal(FailureKind.Race, DatabaseErrors.Classify(error, WriteStage.Writing).Kind);
        Assert.Equal(Refused, DatabaseErrors.ReasonOf(error, WriteStage.Writing, null));
        Assert.Equal(Explained, DatabaseErrors.ReasonOf(error, WriteStage.Writing, _ => Explained));
    }

    [Fact]
    public void Explain_gets_an_unknown_error_of_the_commit_but_not_of_a_rule()
    {
        var error = new PostgresException("secret", "ERROR", "ERROR", "21000");
        Assert.Equal(Explained, DatabaseErrors.ReasonOf(error, WriteStage.Committing, wrapped => wrapped.InnerException == error ? Explained : null));
        Assert.Null(DatabaseErrors.ReasonOf(error, WriteStage.Writing, _ => Explained));
        Assert.Null(DatabaseErrors.ReasonOf(new FormatException(), WriteStage.Writing, _ => Explained));
    }

    [Theory]
    [InlineData(2627, "Violation of PRIMARY KEY constraint 'PK__1'. Cannot insert duplicate key in object 'dbo.Visits'. The value is (7).", "Visits.Id")]
    [InlineData(2601, "Cannot insert duplicate key row in object 'dbo.Visits' with unique index 'IX_Visits_ClientId_Start'.", null)]
    [InlineData(515, "Cannot insert the value NULL into column 'Region', table 'care.dbo.Visits'; column does not allow nulls.", "Visits.Region")]
    [InlineData(515, "Cannot insert the value NULL into column 'Notes', table 'care.dbo.Visits'; column does not allow nulls.", null)]
    public async Task The_message_of_SQL_Server_tells_an_operators_fault_from_a_bad_value(int number, string message, string? column)
    {
        using var services = ShopDb.ServicesOf(db => db.UseSqlServer(), hhs => CareDb.AddRows(hhs));
        var family = services.GetRequiredService<RowFamily>();
        using var session = family.OpenDb();
        var batch = new WriteBatch([new DeviceWrite(family, "1", new TestEntry().Add("Visit", new { }).Changes[0], new(), default)]);

        var fault = await new OperatorFaults(batch, FailedSave.None, session.Db).FindAsync(new SqlException(number, 14, message), WriteStage.Writing);

        if (column is null) Assert.Null(fault);
        else Assert.Contains(column, fault?.Advice);
    }

    // The expected meaning is a reason, or the name of a kind.
    private static void AssertMeaning(string expected, Exception cause)
    {
        var error = new DbUpdateException("saving has failed", cause);
        var (kind, reason) = DatabaseErrors.Classify(error, WriteStage.Writing);
        Assert.Equal(expected, reason ?? $"{kind}");
        Assert.Equal(reason, DatabaseErrors.ReasonOf(error, WriteStage.Writing, _ => null));
        bool asksApp = expected is not ("Outage" or "Temporary" or "Race");
        Assert.Equal(asksApp ? Explained : null, DatabaseErrors.ReasonOf(error, WriteStage.Writing, _ => Explained));
        // Before the row is touched, the write cannot be the cause.
        Assert.Equal(expected == "Race" ? FailureKind.Race : FailureKind.Outage, DatabaseErrors.Classify(error, WriteStage.Preparing).Kind);
        Assert.Null(DatabaseErrors.ReasonOf(error, WriteStage.Preparing, _ => Explained));
    }

    // These have the names and properties of the drivers' exceptions, which have no public constructors.
    private sealed class SqlException(int number, byte severity, string message) : DbException(message)
    {
        public int Number => number;

        public byte Class => severity;
    }

    private sealed class MySqlException(int number, string message) : DbException(message)
    {
        public int Number => number;
    }

    private const string Duplicate = "Another row already has this value.";
    private const string Invalid = "A value is out of range, or has the wrong format.";
    private const string Refused = "The database does not allow this change.";
    private const string Explained = "Ask the office.";
}
