using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Recognizes the columns of the model that an identity, a sequence or HiLo numbers.</summary>
internal static class Counters
{
    public static bool IsCounter(IColumn column) => column.PropertyMappings.Any(mapping => IsCounter(mapping.Property));

    /// <summary>Returns the highest value that a column's property can hold, or null if it is no integer.</summary>
    public static decimal? MaxOf(IColumn column) => MaxOf(column.PropertyMappings[0].Property);

    private static bool IsCounter(IProperty property)
    {
        if (property.ValueGenerated != ValueGenerated.OnAdd || property.TryGetDefaultValue(out _)) return false;
        if (property.GetDefaultValueSql() is not { Length: > 0 } sql) return MaxOf(property) is not null;
        return sql.Contains("nextval", StringComparison.OrdinalIgnoreCase) || sql.Contains("next value for", StringComparison.OrdinalIgnoreCase);
    }

    private static decimal? MaxOf(IProperty property)
    {
        var type = property.GetValueConverter()?.ProviderClrType ?? property.ClrType;
        return Type.GetTypeCode(Nullable.GetUnderlyingType(type) ?? type) switch
        {
            TypeCode.SByte => sbyte.MaxValue,
            TypeCode.Byte => byte.MaxValue,
            TypeCode.Int16 => short.MaxValue,
            TypeCode.UInt16 => ushort.MaxValue,
            TypeCode.Int32 => int.MaxValue,
            TypeCode.UInt32 => uint.MaxValue,
            TypeCode.Int64 => long.MaxValue,
            TypeCode.UInt64 => ulong.MaxValue,
            _ => null,
        };
    }
}
