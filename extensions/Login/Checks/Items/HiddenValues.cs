namespace Hhs.Login;

/// <summary>Finds values in the fields of a map that no item shows. The check cannot see them, and a later write could make them visible.</summary>
/// <remarks>Maps, lists and the maps of spaces share these rules. The methods return the reason to refuse the write, or null.</remarks>
internal static class HiddenValues
{
    /// <summary>Examines the values that are written to the fields of an item's properties.</summary>
    /// <param name="main">The value of the item's main field after the write, or null if the item does not exist then.</param>
    /// <param name="values">The written values.</param>
    public static string? FindInProperties(Literal? main, IEnumerable<Literal> values)
    {
        // Replacing an object by a plain value, such as a number, removes the object's properties.
        bool areVisible = HasProperties(main) || values.All(value => main is not null && value.Equals(ItemLayout.Absent));
        return areVisible ? null : "Properties were written without an item that can have them.";
    }

    /// <summary>Examines the properties in a new value of an item's main field.</summary>
    /// <param name="added">The new value.</param>
    /// <param name="hasOwnField">Returns true for a property whose own field takes precedence over the main field.</param>
    public static string? FindInMainField(Literal.Map added, Func<string, bool> hasOwnField)
    {
        foreach (var (name, value) in added.Entries)
        {
            // With a slash in its name, the property would read its value from a field of another item.
            bool isName = name.Length > 0 && !name.Contains('/', StringComparison.Ordinal) && Surrogates.FirstLone(name) < 0;
            if (!isName) return $"{Quote(name)} cannot be the name of a property.";
            if (value.Equals(ItemLayout.Absent)) return $"{Quote(name)} has a reserved value.";
            if (hasOwnField(name)) return $"{Quote(name)} has two values.";
        }
        return null;
    }

    /// <summary>Returns true if an item with this value in its main field shows its properties.</summary>
    public static bool HasProperties(Literal? main) => main is Literal.Map or Literal.Boolean { Value: true };

    /// <summary>Formats a name from a device for a reason.</summary>
    public static string Quote(string name) => $"'{Surrogates.Replace(Reject.Excerpt(name))}'";
}
