using System.Text.Json.Serialization;

namespace Hhs.Sql;

/// <summary>Kind of value that a column takes. Databases keep these names in <c>hhs_tables</c>.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<CellKind>))]
internal enum CellKind
{
    /// <summary>Any value, as it is written.</summary>
    Any,

    /// <summary>A text.</summary>
    Text,

    /// <summary>A text of one character.</summary>
    Character,

    /// <summary>True or false.</summary>
    Truth,

    /// <summary>Any number, with all its digits.</summary>
    Number,

    /// <summary>A whole number in a range.</summary>
    Whole,

    /// <summary>A <see cref="decimal"/>.</summary>
    Decimal,

    /// <summary>A <see cref="float"/>.</summary>
    Single,

    /// <summary>A <see cref="double"/>.</summary>
    Double,

    /// <summary>A date without a time.</summary>
    Date,

    /// <summary>A date with a time, with or without a zone.</summary>
    Time,

    /// <summary>A date with a time and a zone.</summary>
    ZonedTime,

    /// <summary>A time without a date.</summary>
    TimeOfDay,

    /// <summary>A <see cref="TimeSpan"/>.</summary>
    Duration,

    /// <summary>A <see cref="System.Guid"/>.</summary>
    Guid,

    /// <summary>One member of an enum.</summary>
    Enum,

    /// <summary>Some members of an enum.</summary>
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

/// <summary>Kinds of columns for which no app has named a type.</summary>
internal static class CellKinds
{
    /// <summary>The kind that all of some values have.</summary>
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
