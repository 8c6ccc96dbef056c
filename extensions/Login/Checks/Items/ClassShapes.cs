using System.Collections.Concurrent;
using System.Text.Json.Serialization.Metadata;

namespace Hhs.Login;

/// <summary>Caches the <see cref="ClassShape"/> of an item's class, and of the classes inside it. It is thread-safe.</summary>
/// <param name="formerNamesOf">Returns the former names of a property of the item. Nested objects have none.</param>
internal sealed class ClassShapes(Func<string, IReadOnlyList<string>> formerNamesOf)
{
    private readonly ConcurrentDictionary<(Type Type, bool IsItem), ClassShape> _shapes = new();

    /// <summary>Returns the shape of the class as which an object is read: the declared class, or the derived one that the object names.</summary>
    public ClassShape Of(JsonTypeInfo declared, Literal.Map value, bool isItem)
    {
        var type = DerivedTypeOf(declared, value) ?? declared;
        if (_shapes.TryGetValue((type.Type, isItem), out var known)) return known;
        return _shapes[(type.Type, isItem)] = new(type, isItem ? formerNamesOf : static _ => []);
    }

    /// <summary>Returns the class that an object's type discriminator names, or null if it names none.</summary>
    public static JsonTypeInfo? DerivedTypeOf(JsonTypeInfo type, Literal.Map value)
    {
        if (type.PolymorphismOptions is not { } options) return null;
        object? discriminator = value[options.TypeDiscriminatorPropertyName] switch
        {
            Literal.String text => text.Value,
            Literal.Number number => (int)number.Value,
            _ => null,
        };
        var derived = options.DerivedTypes.FirstOrDefault(each => discriminator?.Equals(each.TypeDiscriminator) == true).DerivedType;
        return derived is null ? null : type.Options.GetTypeInfo(derived);
    }
}
