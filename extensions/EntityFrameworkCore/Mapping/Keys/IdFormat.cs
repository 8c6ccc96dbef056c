using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Hhs.EntityFrameworkCore;

/// <summary>Converts a scope or one column of a key to text and back. Each value has exactly one spelling, so equal texts mean equal values.</summary>
/// <remarks>The spellings are stored, so they must not change.</remarks>
internal sealed class IdFormat
{
    private readonly Type _plainType;
    private readonly ValueConverter? _converter;
    private readonly JsonSerializerOptions _options;
    private readonly bool _hasZone;

    private IdFormat(Type plainType, ValueConverter? converter, string storeType = "", ValueConverter? storeConverter = null)
    {
        (_plainType, _converter) = (plainType, converter);
        (_options, _hasZone) = (ValueOptions.For(storeType, storeConverter), ValueOptions.HasZone(storeType));
    }

    /// <summary>The type of the values in C#.</summary>
    public Type ClrType => _converter?.ModelClrType ?? _plainType;

    public bool IsNumber => IsInteger(_plainType);

    public bool IsGuid => _plainType == typeof(Guid);

    /// <summary>True if the spelling can have any length and any characters.</summary>
    public bool IsText => !IsNumber && !IsGuid;

    /// <summary>A text for translating a query. It fits the type, unless that is a rare one such as a date.</summary>
    public string Sample => IsGuid ? Guid.AllBitsSet.ToString() : "1";

    /// <summary>Returns the format of a scope, which is an integer, a Guid or a string. Returns null for any other type.</summary>
    public static IdFormat? Of(Type type) => IsInteger(type) || IsCommon(type) ? new(type, null) : null;

    /// <summary>Returns the format of a key's column, or null if neither its type nor that of its converter has a spelling.</summary>
    public static IdFormat? Of(IProperty key)
    {
        var type = Nullable.GetUnderlyingType(key.ClrType) ?? key.ClrType;
        var mapping = key.GetRelationalTypeMapping();
        var converter = key.GetValueConverter() ?? mapping.Converter;
        if (converter is not null && UsesConverter(type, converter.ProviderClrType)) return new(converter.ProviderClrType, converter, mapping.StoreType);
        return IsPlain(type) ? new(type, null, mapping.StoreType, converter) : null;
    }

    public string ToText(object value) => (_converter is null ? value : _converter.ConvertToProvider(value)) switch
    {
        DateTime time => TextOf(_hasZone && time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time),
        DateTimeOffset time => time.ToString($"{TimeFormat}zzz", CultureInfo.InvariantCulture),
        DateOnly day => day.ToString("O", CultureInfo.InvariantCulture),
        TimeOnly time => time.ToString("HH:mm:ss.FFFFFFF", CultureInfo.InvariantCulture),
        decimal number => number.ToString("0.############################", CultureInfo.InvariantCulture),
        bool flag => flag ? "true" : "false",
        byte[] bytes => Convert.ToBase64String(bytes),
        var plain => Convert.ToString(plain, CultureInfo.InvariantCulture)!,
    };

    /// <summary>Returns the value of a hostile text, or null if the text is not the spelling of a value that a database can look up.</summary>
    public object? Parse(string text)
    {
        try
        {
            if (!IsStorable(text) || ParsePlain(text) is not { } plain) return null;
            object? value = _converter is null ? plain : _converter.ConvertFromProvider(plain);
            return value is not null && ToText(value) == text ? value : null;
        }
        // The app's own id type can validate its value with any exception.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null;
        }
    }

    private object? ParsePlain(string text)
    {
        if (_plainType == typeof(string)) return text;
        if (_plainType == typeof(bool)) return text == "true";
        if (IsGuid) return Guid.TryParse(text, out var guid) ? guid : null;
        if (_plainType.IsEnum) return Enum.TryParse(_plainType, text, out object? member) && Enum.IsDefined(_plainType, member) ? member : null;
        // The options give a time the kind that its column needs.
        if (!IsNumber) return JsonSerializer.SerializeToElement(text).Deserialize(_plainType, _options);
        bool isNumber = decimal.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out decimal number);
        return isNumber ? Convert.ChangeType(number, _plainType, CultureInfo.InvariantCulture) : null;
    }

    private static string TextOf(DateTime time) => time.ToString(TimeFormat, CultureInfo.InvariantCulture) + (time.Kind == DateTimeKind.Utc ? "Z" : "");

    // PostgreSQL fails on a parameter with a NUL or a lone surrogate.
    private static bool IsStorable(ReadOnlySpan<char> text)
    {
        while (!text.IsEmpty)
        {
            if (Rune.DecodeFromUtf16(text, out var rune, out int length) != OperationStatus.Done || rune.Value == 0) return false;
            text = text[length..];
        }
        return true;
    }

    // The common types come first, because stored keys have their spelling.
    private static bool UsesConverter(Type type, Type converted) =>
        !IsCommon(type) && (IsCommon(converted) || (IsPlain(converted) && (type.IsEnum || !IsPlain(type))));

    private static bool IsCommon(Type type) => type == typeof(int) || type == typeof(long) || type == typeof(Guid) || type == typeof(string);

    private static bool IsInteger(Type type) => !type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64;

    private static bool IsPlain(Type type) => IsCommon(type) || IsInteger(type) || type.IsEnum || RareTypes.Contains(type);

    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF";

    private static readonly HashSet<Type> RareTypes =
    [
        typeof(bool), typeof(char), typeof(decimal), typeof(byte[]),
        typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan),
    ];
}
