namespace Hhs.EntityFrameworkCore;

/// <summary>The meaning of each database's error codes for a device's write.</summary>
internal static class ErrorCodes
{
    // See sqlite.org/rescode.html. The lowest byte is the primary code.
    public static WriteFailure OfSqlite(int code, string message) => (code, code & 0xFF) switch
    {
        (1555 or 2067 or 2579, _) => Duplicate,
        (787, _) => InUse,
        (1811, _) when Has(message, "FOREIGN KEY constraint failed") => InUse,   // ON DELETE RESTRICT has the code of a trigger.
        (1299, _) => Required,
        (_, 18) => TooLong,
        (_, 19) => Refused,
        (_, 20) => Invalid,
        (_, 1) when Has(message, "no such ") || Has(message, "has no column named") => Outage,
        (_, 1) when Has(message, "malformed JSON") || Has(message, "integer overflow") => Invalid,
        (_, 1) => Unknown,
        (_, 5 or 6 or 9) => Temporary,   // busy, locked, interrupted
        _ => Outage,   // The other codes concern the file, the disk or the memory.
    };

    public static WriteFailure OfSqlServer(int number, int severity, string message) => number switch
    {
        1205 or 3960 => Race,
        8115 when Has(message, "IDENTITY") => Outage,
        2601 or 2627 => Duplicate,
        515 => Required,
        511 or 1946 or 2628 or 8152 => TooLong,
        220 or 232 or 241 or 242 or 245 or 8114 or 8115 or 8134 => Invalid,
        547 when NamesForeignKey(message) => InUse,
        547 or 550 or 3609 or 33504 or >= 50000 => Refused,   // Numbers from 50,000 are those of THROW and RAISERROR, as in a trigger.
        207 or 208 or 229 or 230 or 2812 or 4121 => Outage,   // a missing migration or grant
        1101 or 1105 or 3906 or 9002 or 11728 or 40544 => Outage,   // full, read-only, or at the end of a sequence
        <= 0 or 1222 or 10928 or 10929 or >= 40000 => Temporary,   // timeouts, and the errors of Azure SQL Database
        _ => severity >= 17 ? Temporary : Unknown,   // These severities are for resources, hardware and connections.
    };

    // Oracle's driver reports no state, so the numbers must suffice.
    public static WriteFailure OfMySql(int number, string? state, string message) => number switch
    {
        1020 or 1213 => Race,   // The first is a lost race in MariaDB.
        1062 when IsLastId(message) => Outage,
        1062 or 1586 => Duplicate,
        1216 or 1217 or 1451 or 1452 => InUse,
        1048 => Required,
        1526 => NoPartition,
        1118 or 1406 => TooLong,
        1264 or 1265 or 1292 or 1365 or 1366 or 1367 or 1411 or 1690 or 3140 => Invalid,
        1054 when Has(message, "'Infinity'") || Has(message, "'NaN'") => Invalid,   // The driver sends these numbers as names, like a missing column.
        1369 or 1643 or 1644 or 3819 => Refused,
        1044 or 1049 or 1054 or 1142 or 1143 or 1146 or 1305 or 1364 or 1449 => Outage,   // a missing migration or grant
        3 or 167 or 1021 or 1030 or 1036 or 1114 or 1290 or 1467 or 1792 or 1836 or 3989 => Outage,   // full, read-only, or out of ids
        1037 or 1038 or 1041 or 1180 or 1205 or 1206 or 1226 or 1317 or 3024 or 3100 => Temporary,   // resources, timeouts, and a failed commit
        <= 0 or 1040 or 1042 or 1047 or 1053 or (>= 1152 and <= 1161) or (>= 2000 and < 3000) or 4031 => Temporary,   // the connection
        _ => state is null ? Unknown : OfSqlState(state, null),
    };

    /// <summary>Reads the SQL standard's classes, as in postgresql.org/docs/current/errcodes-appendix.html.</summary>
    /// <param name="state">The five characters of the code.</param>
    /// <param name="routine">The function of PostgreSQL that has reported the error.</param>
    public static WriteFailure OfSqlState(string? state, string? routine) => state switch
    {
        "40001" or "40P01" => Race,
        "2200H" => Outage,   // the end of a sequence
        "23505" or "23P01" => Duplicate,
        "23001" or "23503" => InUse,
        "23502" => Required,
        "23514" when routine == "ExecFindPartition" => NoPartition,
        "22001" or "54000" => TooLong,
        ['2', '2', ..] => Invalid,
        // A trigger raises the class P0 in PostgreSQL, 45 in MySQL, or a class of the app's own.
        ['2', '3' or '7', ..] or ['4', '4' or '5', ..] or [>= 'J' and <= 'W' or 'Y' or 'Z', ..] => Refused,
        "42501" when routine == "ExecWithCheckOptions" => Refused,   // Row-level security has the code of a missing grant.
        "25P02" or "25P03" or "26000" or "40003" or "55P03" or "XX000" or ['0', '8', ..] or ['5', '7', ..] => Temporary,
        ['2', '5' or '8', ..] or ['3', 'D' or 'F', ..] or ['5', '3' or '5' or '8', ..] or ['X', 'X', ..] => routine == Raise ? Temporary : Outage,
        _ when routine == Raise => Refused,
        "0A000" or "42501" or "42703" or "42704" or "42804" or "42883" or "42P01" => Outage,   // a missing migration or grant
        _ => Unknown,
    };

    // InnoDB gives out the highest value of an AUTO_INCREMENT column again and again.
    private static bool IsLastId(string message) => Has(message, "PRIMARY") && (Has(message, $"'{int.MaxValue}'") || Has(message, $"'{uint.MaxValue}'"));

    // SQL Server has one number for foreign keys and checks. The kind comes before the constraint's quoted name.
    private static bool NamesForeignKey(string message) => message.Split('"')[0] is var kind && (Has(kind, "FOREIGN KEY") || Has(kind, "REFERENCE"));

    private static bool Has(string message, string text) => message.Contains(text, StringComparison.Ordinal);

    public static readonly WriteFailure Invalid = new(FailureKind.Refusal, "A value is out of range, or has the wrong format.") { Code = RefusalCodes.Invalid };
    public static readonly WriteFailure Refused = new(FailureKind.Refusal, "The database does not allow this change.") { Code = RefusalCodes.Constraint };
    public static readonly WriteFailure Duplicate = new(FailureKind.Refusal, "Another row already has this value.") { Code = RefusalCodes.Duplicate };
    public static readonly WriteFailure Required = new(FailureKind.Refusal, "A required value is missing.") { Code = RefusalCodes.Required };
    public static readonly WriteFailure NoPartition = new(FailureKind.Unknown) { Code = RefusalCodes.Constraint };
    private static readonly WriteFailure InUse = new(FailureKind.Refusal, DatabaseErrors.InUse) { Code = RefusalCodes.ForeignKey };
    private static readonly WriteFailure TooLong = new(FailureKind.Refusal, "A value is too long.") { Code = RefusalCodes.TooLong };
    private static readonly WriteFailure Race = new(FailureKind.Race), Outage = new(FailureKind.Outage);
    private static readonly WriteFailure Temporary = new(FailureKind.Temporary), Unknown = new(FailureKind.Unknown);

    // The routine of RAISE in PL/pgSQL, with which a trigger can report any code.
    private const string Raise = "exec_stmt_raise";
}
