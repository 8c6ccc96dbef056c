using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Shows any item as a map of its properties. An item that is a single value, such as a string or an array, has one unnamed property.</summary>
internal static class ItemValues
{
    public static Literal.Map Of(StoredItem item) => Literal.Boolean.True.Equals(item.Itself) ? item.Properties : Literal.Map.Of((Unnamed, item.Itself!));

    public static StoredItem ToItem(string key, Literal.Map values) =>
        values[Unnamed] is { } itself ? new(key, itself, Literal.Map.Empty) : new(key, true, values);

    public const string Unnamed = "";
}
