using System.Collections;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Attachments;
using Hhs.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Hhs.EntityFrameworkCore;

/// <summary>Converts the values of one column to JSON and back, and compares them.</summary>
/// <remarks>
/// A plain type, such as a number, an enum or a list of texts, travels as it is, however the database stores it.
/// A type of the app travels as the result of its value converter.
/// </remarks>
internal sealed class ValueFormat
{
    private readonly IProperty _property;
    private readonly string _name;
    private readonly Type _plainType;
    private readonly ValueConverter? _converter;
    private readonly JsonSerializerOptions _options;
    private readonly Rounding _rounding;
    private readonly bool _isEditable, _isNullable;

    private ValueFormat(ColumnPath path, string name, Type plainType, ValueConverter? converter, bool isEditable)
    {
        (_property, _name, _plainType, _converter) = (path.Property, name, plainType, converter);
        (_isEditable, _isNullable) = (isEditable, path.IsNullable);
        var mapping = _property.GetRelationalTypeMapping();
        _options = ValueOptions.For(mapping.StoreType, converter is null ? mapping.Converter : null);
        _rounding = Rounding.Of(mapping);
    }

    public bool IsNumber =>
        (Nullable.GetUnderlyingType(_plainType) ?? _plainType) is { IsEnum: false } type && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Decimal;

    /// <summary>The kind by which a page's query compares the values, or null if it compares their JSON.</summary>
    public Literal? QueryKind => ItemSchemaWriter.KindOf(_plainType, member => JsonSerializer.SerializeToElement(member, _plainType, _options).ToString());

    /// <summary>Returns the format of a column, or null if its values cannot travel as JSON.</summary>
    public static ValueFormat? Of(ColumnPath path, string name, bool isEditable)
    {
        var property = path.Property;
        if (IsPlain(property.ClrType)) return new(path, name, property.ClrType, null, isEditable);
        var converter = property.GetValueConverter() ?? property.GetTypeMapping().Converter;
        if (converter is null || property.IsPrimitiveCollection || !IsPlain(converter.ProviderClrType)) return null;
        return new(path, name, converter.ProviderClrType, converter, isEditable);
    }

    /// <summary>Returns the format of a composite reference, whose value is the id of its parent.</summary>
    public static ValueFormat OfId(ColumnPath path, string name) => new(path, name, typeof(string), null, isEditable: false);

    public JsonNode? ToJson(object? value) => ToPlain(value) is { } plain ? JsonSerializer.SerializeToNode(plain, _plainType, _options) : null;

    /// <summary>Writes the same JSON as <see cref="ToJson"/>, without building a node.</summary>
    public void Write(Utf8JsonWriter json, object? value)
    {
        if (ToPlain(value) is { } plain) JsonSerializer.Serialize(json, plain, _plainType, _options);
        else json.WriteNullValue();
    }

    public bool IsTooLong(object? value) => ToPlain(value) switch
    {
        string text => text.Length > LengthMax,
        byte[] bytes => bytes.Length > LengthMax,
        _ => false,
    };

    /// <summary>Returns a reason for the user if the column cannot hold a C# value, or else null.</summary>
    public string? WhyInvalid(object? value) => ProblemOf(value) is { } problem ? $"{_name} {problem}." : null;

    /// <summary>Converts hostile JSON to the column's type, without the limits for saving. Use it for a value that a user has seen.</summary>
    public bool TryConvert(JsonElement json, out object? value)
    {
        value = null;
        if (json.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined) return true;
        try
        {
            object? plain = json.Deserialize(_plainType, _options);
            value = _converter is null ? plain : _converter.ConvertFromProvider(plain);
            return true;
        }
        // The app's own type can validate its value with any exception.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>Compares a stored C# value with another. 1.1 equals 1.10, and collections are compared by element.</summary>
    public bool AreEqual(object? stored, object? other) => ArePlainEqual(ToPlain(stored), ToPlain(other));

    /// <summary>Returns true if the stored C# value is the written one after converting, rounding, trimming or padding.</summary>
    public bool IsRounded(object? written, object? stored)
    {
        if (_rounding.Explains(ToPlain(written), ToPlain(stored))) return true;
        if (written is null || stored is null || _property.GetValueConverter() is not { } converter) return false;
        return ArePlainEqual(converter.ConvertToProvider(stored), converter.ConvertToProvider(written));
    }

    /// <summary>Returns true if hostile JSON stands for this C# value.</summary>
    public bool Matches(object? value, JsonElement json) => TryConvert(json, out object? other) && AreEqual(value, other);

    /// <summary>Returns true if hostile JSON is this value's own. That also holds if the app's converter would turn the JSON into another value.</summary>
    public bool IsPublishedAs(object? value, JsonElement json)
    {
        try
        {
            return json.ValueKind != JsonValueKind.Undefined && RowItems.AreSame(ToJson(value), JsonNode.Parse(json.GetRawText()));
        }
        // A hostile text can have half a surrogate pair, a name twice, or too many levels.
        catch (Exception error) when (error is InvalidOperationException or ArgumentException or JsonException)
        {
            return false;
        }
    }

    private int? LengthMax => _property.GetMaxLength() is > 0 and var length ? length : null;

    private object? ToPlain(object? value) => _converter is null || value is null ? value : _converter.ConvertToProvider(value);

    private string? ProblemOf(object? value)
    {
        if (value is null) return _isNullable ? null : "is required";
        object? plain = ToPlain(value);
        return plain switch
        {
            string text when text.Length > LengthMax => $"can have at most {LengthMax} characters",
            byte[] bytes => bytes.Length > LengthMax ? $"can have at most {LengthMax} bytes" : null,
            IEnumerable elements and not string => elements.Cast<object?>().Select(ProblemOfElement).FirstOrDefault(problem => problem is not null),
            _ => ProblemOfScalar(plain),
        };
    }

    private string? ProblemOfElement(object? element) =>
        element is null && _property.GetElementType() is { IsNullable: false } ? "cannot contain null" : ProblemOfScalar(element);

    // Some databases fail on these values with an error that looks like an outage, so no database gets them.
    private static string? ProblemOfScalar(object? value) => value switch
    {
        string text when text.Contains('\0', StringComparison.Ordinal) => "cannot contain a NUL character",
        '\0' => "cannot contain a NUL character",
        double number when !double.IsFinite(number) => "must be a finite number",
        float number when !float.IsFinite(number) => "must be a finite number",
        Enum member when !IsDefined(member) => "has an invalid value",
        _ => null,
    };

    // Flags that have no names are printed as a number.
    private static bool IsDefined(Enum member) => member.GetType().IsDefined(typeof(FlagsAttribute), inherit: false)
        ? member.ToString() is "0" or [not ('-' or (>= '0' and <= '9')), ..]
        : Enum.IsDefined(member.GetType(), member);

    private bool ArePlainEqual(object? left, object? right) => (left, right) switch
    {
        (DateTime first, DateTime second) => ValueOptions.Between(first, second) == TimeSpan.Zero,
        // Another offset is an edit. But a device's class may also change the offset of a read-only time that it sends back.
        (DateTimeOffset first, DateTimeOffset second) when _isEditable => first.EqualsExact(second),
        (byte[] first, byte[] second) => first.AsSpan().SequenceEqual(second),
        (IEnumerable first and not string, IEnumerable second) =>
            first.Cast<object?>().SequenceEqual(second.Cast<object?>(), EqualityComparer<object?>.Create(ArePlainEqual)),
        _ => Equals(left, right),
    };

    private static bool IsPlain(Type type) => IsScalar(type) || (ElementTypeOf(type) is { } element && IsScalar(element));

    private static bool IsScalar(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return type.IsPrimitive || type.IsEnum || ScalarTypes.Contains(type);
    }

    // A collection class of the app is not plain, because it may have no JSON form.
    private static Type? ElementTypeOf(Type type)
    {
        if (type.IsSZArray) return type.GetElementType();
        bool isStandard = type.Namespace?.StartsWith("System.Collections.", StringComparison.Ordinal) == true;
        return isStandard && type.IsAssignableTo(typeof(IEnumerable)) && type.GenericTypeArguments is [var element] ? element : null;
    }

    private static readonly HashSet<Type> ScalarTypes =
    [
        typeof(string), typeof(decimal), typeof(Guid), typeof(byte[]), typeof(Attachment),
        typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan),
    ];
}
