using System.Text.Json.Serialization;

namespace Hhs.Sql;

/// <summary>Kind of value that a column accepts. The member names are stored in <c>hhs_tables</c>.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<CellKind>))]
internal enum CellKind
{
    /// <summary>Any value, which is stored unchanged.</summary>
    Any,

    /// <summary>A string.</summary>
    Text,

    /// <summary>A string with exactly one character.</summary>
    Character,

    /// <summary>True or false.</summary>
    Truth,

    /// <summary>Any number, without loss of digits.</summary>
    Number,

    /// <summary>An integer within a range.</summary>
    Whole,

    /// <summary>A <see cref="decimal"/>.</summary>
    Decimal,

    /// <summary>A <see cref="float"/>.</summary>
    Single,

    /// <summary>A <see cref="double"/>.</summary>
    Double,

    /// <summary>A date without a time.</summary>
    Date,

    /// <summary>A date and time, with or without a time zone.</summary>
    Time,

    /// <summary>A date and time with a time zone.</summary>
    ZonedTime,

    /// <summary>A time without a date.</summary>
    TimeOfDay,

    /// <summary>A <see cref="TimeSpan"/>.</summary>
    Duration,

    /// <summary>A <see cref="System.Guid"/>.</summary>
    Guid,

    /// <summary>One member of an enum.</summary>
    Enum,

    /// <summary>A combination of the members of a flags enum.</summary>
    Flags,

    /// <summary>A list or a map.</summary>
    Json,

    /// <summary>A list.</summary>
    List,

    /// <summary>A map.</summary>
    Map,

    /// <summary>An array of bytes, stored in Base64. Only typed tables have this kind.</summary>
    Bytes,
}

/// <summary>Infers the kind of a column for which no app has declared a type.</summary>
internal static class CellKinds
{
    /// <summary>Returns the kind that covers all the observed values.</summary>
    public static CellKind Of(ColumnValues holds) => holds switch
    {
        ColumnValues.Any => CellKind.Any,
        ColumnValues.Truths => CellKind.Truth,
        ColumnValues.Json => CellKind.Json,
        ColumnValues.Dates => CellKind.Date,
        _ when (holds & ~(ColumnValues.Numbers | ColumnValues.Decimals)) == 0 => CellKind.Number,
        _ when (holds & ~Times) == 0 => CellKind.Time,
        _ when (holds & ~(ColumnValues.Texts | ColumnValues.Decimals | Times)) == 0 => CellKind.Text,
        _ => CellKind.Any,
    };

    private const ColumnValues Times = ColumnValues.Dates | ColumnValues.Times | ColumnValues.ZonedTimes;
}
