using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the sets of columns whose values two rows of an entity cannot share.</summary>
internal static class UniqueKeys
{
    /// <summary>Returns the keys and unique indexes. It leaves out an index on a whole JSON document, or on a collection in one.</summary>
    public static IEnumerable<IReadOnlyList<ColumnPath>> Of(IEntityType type)
    {
        IEnumerable<IReadOnlyList<IPropertyBase>> keys = type.GetKeys().Select(key => key.Properties);
        var indexes = type.GetIndexes().Where(index => index.IsUnique).Select(index => index.Properties);
        foreach (var members in keys.Concat(indexes))
        {
            var columns = members.Select(PathOf).OfType<ColumnPath>().ToList();
            if (columns.Count == members.Count) yield return columns;
        }
    }

    private static ColumnPath? PathOf(IPropertyBase member)
    {
        if (member is not IProperty property) return null;
        List<IPropertyBase> objects = [];
        for (var owner = property.DeclaringType; owner is IComplexType complex; owner = complex.ComplexProperty.DeclaringType)
        {
            if (complex.ComplexProperty.IsCollection) return null;
            objects.Insert(0, complex.ComplexProperty);
        }
        return new(objects, property);
    }
}
