using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Attachments;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Compares the JSON of an item with the app's class, at every depth.</summary>
/// <remarks>
/// <para>
/// It finds data that deserializing would hide from the check, such as unknown properties and second spellings.
/// It also finds values that the class rules out, such as null in a non-nullable property.
/// </para>
/// <para>
/// Only changed values are validated. So an item from an earlier version of the app can still be edited.
/// The methods return the first problem, or null. The class is thread-safe.
/// </para>
/// </remarks>
/// <param name="itemType">The JSON metadata of the item's type.</param>
/// <param name="readOptions">The options with which items are deserialized.</param>
/// <param name="shapes">The shapes of the item's classes.</param>
/// <param name="allowUnknownProperties">True to let properties pass that the class does not have.</param>
internal sealed class ItemValidator(JsonTypeInfo itemType, JsonSerializerOptions readOptions, ClassShapes shapes, bool allowUnknownProperties)
{
    /// <summary>Validates the item after a change. <paramref name="after"/> is that item, deserialized.</summary>
    public string? Validate(StoredItemChange change, object after)
    {
        var item = new ItemValue("", change.After!, change.Before) { Instance = after, IsSplit = !change.IsStoredWhole };
        return Validate(item, itemType.Type, null);
    }

    /// <summary>Finds a property that an item has in two spellings with different values. Readers disagree about such a property.</summary>
    public string? FindAmbiguousProperty(Literal item)
    {
        if (item is not Literal.Map properties || itemType.Kind != JsonTypeInfoKind.Object) return null;
        var shape = shapes.Of(itemType, properties, isItem: true);
        var node = new ItemValue("", item, item);
        return FirstProblem(shape.Properties, property => ValidateNames(node, property, shape.StoredNamesOf(property, properties)));
    }

    private string? Validate(ItemValue node, Type declared, NullabilityInfo? nullability)
    {
        if (node.IsUnchanged || node.IsNull) return null;
        var type = itemType.Options.GetTypeInfo(Nullable.GetUnderlyingType(declared) ?? declared);
        return type.Kind switch
        {
            JsonTypeInfoKind.Object => ValidateObject(node, type),
            JsonTypeInfoKind.Dictionary or JsonTypeInfoKind.Enumerable => ValidateElements(node, type, nullability),
            _ when type.Type == typeof(Attachment) => ValidateAttachment(node, isPreview: false),
            _ => null,
        };
    }

    private string? ValidateObject(ItemValue node, JsonTypeInfo declared)
    {
        var shape = shapes.Of(declared, node.Properties, node.IsItem);
        var known = new HashSet<string>(StringComparer.Ordinal);
        if (declared.PolymorphismOptions is { TypeDiscriminatorPropertyName: var discriminator })
        {
            if (ClassShapes.DerivedTypeOf(declared, node.Properties) is not null) known.Add(discriminator);
            // The old values were validated for another class.
            if (!Equals(node.Properties[discriminator], node.OldProperties[discriminator])) node = node with { Old = null };
        }
        foreach (var property in shape.Properties)
        {
            // A map does not store the computed properties of an item. Logs and nested objects do.
            if (property.IsComputed && node.IsSplit) continue;
            var names = shape.StoredNamesOf(property, node.Properties);
            known.UnionWith(names);
            string? problem = names.Count == 0
                ? ValidateMissing(node, declared, shape, property)
                : ValidateNames(node, property, names) ?? ValidateProperty(node, shape, property, names[0]);
            if (problem is not null) return problem;
        }
        return FindUnknown(node, name => known.Contains(name) || (shape.HasExtensionData && !shape.Declares(name)));
    }

    // C# reads only one of a property's names, whereas a page may read any.
    private static string? ValidateNames(ItemValue parent, PropertyShape property, List<string> names)
    {
        foreach (string name in names)
        {
            var node = parent.Child(name);
            // C# writers keep the spelling that the item already has.
            if (node.Old is null && !property.IsSpelled(name)) return $"{node} must be spelled '{property.Json.Name}'";
            if (node.Value.Equals(parent.Properties[names[0]])) continue;
            if (name.Equals(names[0], StringComparison.OrdinalIgnoreCase)) return $"{node} has another value under the name '{names[0]}'";
            if (!node.IsUnchanged) return $"{node} has been renamed to '{names[0]}'";
        }
        return null;
    }

    private string? ValidateProperty(ItemValue parent, ClassShape shape, PropertyShape property, string name)
    {
        string? oldName = shape.StoredNamesOf(property, parent.OldProperties).FirstOrDefault();
        var node = parent.Child(name) with { Old = oldName is null ? null : parent.OldProperties[oldName] };
        var json = property.Json;
        if (node.IsUnchanged) return null;
        // Deserializing has refused null for a value type, unless the type has a meaning for it, as JsonElement does.
        bool allowsNull = json.IsGetNullable || json.PropertyType.IsValueType || (json.Set is not null && json.IsSetNullable);
        if (node.IsNull) return allowsNull ? null : $"{node} cannot be null";
        return json.CustomConverter is null ? Validate(node, json.PropertyType, property.Nullability) : null;
    }

    private string? ValidateMissing(ItemValue parent, JsonTypeInfo declared, ClassShape shape, PropertyShape property)
    {
        var json = property.Json;
        if (json.IsGetNullable || json is { Set: null, AssociatedParameter: null }) return null;
        bool wasMissing = parent.Old is { } old && !old.Equals(ItemJson.Null) && shape.StoredNamesOf(property, parent.OldProperties).Count == 0;
        if (wasMissing) return null;
        if (!property.IsRequired && (json.PropertyType.IsValueType || HasInitialValue(json, Deserialize(parent, declared.Type)))) return null;
        return MayBeFirstPart(parent, shape) ? null : $"'{parent.PathOf(json.Name)}' is missing";
    }

    private static bool HasInitialValue(JsonPropertyInfo property, object? instance) =>
        instance is not null && OrNull(() => property.Get!(instance)) is not null;

    // ItemBatches splits a new item that exceeds one entry. Its other properties follow in the next entries.
    private static bool MayBeFirstPart(ItemValue node, ClassShape shape)
    {
        if (!node.IsSplit || node.Old is not null) return false;
        return shape.Properties.Count >= RecordPayloads.FieldsMax || JsonText.Write(node.Value).Length > FirstPartBytesMin;
    }

    private string? FindUnknown(ItemValue parent, Func<string, bool> isKnown)
    {
        if (allowUnknownProperties) return null;
        foreach (var (name, _) in parent.Properties.Entries)
        {
            if (!isKnown(name) && parent.Child(name) is { IsUnchanged: false } unknown) return $"{unknown} is not a known property";
        }
        return null;
    }

    private string? ValidateElements(ItemValue parent, JsonTypeInfo type, NullabilityInfo? nullability)
    {
        var elementType = type.ElementType!;
        var annotations = nullability?.ElementType ?? nullability?.GenericTypeArguments.LastOrDefault(argument => argument.Type == elementType);
        bool allowsNull = elementType.IsValueType || annotations?.ReadState != NullabilityState.NotNull;
        return FirstProblem(parent.ChangedChildren(), node => node.IsNull && !allowsNull ? $"{node} cannot be null" : Validate(node, elementType, annotations));
    }

    // The server downloads every file that a value names, but the check sees only the attachment and its preview.
    private string? ValidateAttachment(ItemValue node, bool isPreview)
    {
        if (!Attachment.TryRead(node.Value, out var file)) return $"{node} is not an attachment";
        bool hasPreview = !isPreview && file.Preview is not null;
        if (Attachment.FindIn(node.Value).Count > (hasPreview ? 2 : 1)) return $"{node} contains a further attachment";
        return FindUnknown(node, IsKnown) ?? (hasPreview ? ValidateAttachment(node.Child("preview"), isPreview: true) : null);

        bool IsKnown(string name) => name switch
        {
            "attachment" or "key" or "name" or "size" => true,
            "type" => node.Properties.Text(name) == (file.Type ?? ""),
            "preview" => hasPreview,
            _ => false,
        };
    }

    private object? Deserialize(ItemValue node, Type type) =>
        node.Instance ?? OrNull(() => JsonSerializer.Deserialize(ItemJson.Write(JsonText.Write(node.Value)), readOptions.GetTypeInfo(type)));

    private static object? OrNull(Func<object?> read)
    {
        try
        {
            return read();
        }
        // The app's constructors, getters and converters can throw any exception on a device's data.
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static string? FirstProblem<TPart>(IEnumerable<TPart> parts, Func<TPart, string?> validate) =>
        parts.Select(validate).FirstOrDefault(problem => problem is not null);

    // A part is full when the next value of up to 64 KiB does not fit. The rest is room for field names and the signature.
    private const int FirstPartBytesMin = Limits.PayloadBytesMax - (160 << 10);
}
