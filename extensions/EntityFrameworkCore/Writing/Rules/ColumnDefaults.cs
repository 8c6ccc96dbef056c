using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Shows a rule the constant defaults that the database would give a new row. It would otherwise approve a 0 that is never stored.</summary>
internal static class ColumnDefaults
{
    public static void Fill(EntityEntry added)
    {
        foreach (var property in ShadowValues.WithOwned(added).SelectMany(entry => entry.Properties).Where(IsLeftToDatabase))
        {
            var column = property.Metadata;
            bool isConstant = column.TryGetDefaultValue(out object? value) && column.ClrType.IsInstanceOfType(value);
            if (isConstant) property.CurrentValue = RowCopy.SnapshotOf(column, value);
        }
    }

    private static bool IsLeftToDatabase(PropertyEntry property) => property.Metadata.ValueGenerated == ValueGenerated.OnAdd
        && property.Metadata.GetBeforeSaveBehavior() == PropertySaveBehavior.Save
        && !property.Metadata.IsKey()
        && Equals(property.CurrentValue, property.Metadata.Sentinel);
}
