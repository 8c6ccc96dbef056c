using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Hhs.EntityFrameworkCore;

/// <summary>The model of the package's three tables. The app's naming conventions apply to them, but its conventions for types do not.</summary>
internal static class StorageModel
{
    public static void AddTo(ModelBuilder model)
    {
        var writes = Add<HhsWrite>(model);
        writes.Property(write => write.Family).HasMaxLength(NameLengthMax);
        writes.Property(write => write.Scope).HasMaxLength(NameLengthMax);
        writes.Property(write => write.ItemKey).HasMaxLength(NameLengthMax);
        writes.Property(write => write.UserId).HasMaxLength(UserIdLengthMax);
        writes.Property(write => write.Reason).HasMaxLength(ReasonLengthMax);
        writes.HasIndex(write => new { write.FamilyId, write.Outcome, write.Time });
        writes.HasIndex(write => write.AdjustedItem);

        var keys = Add<HhsKey>(model);
        keys.Property(key => key.ItemKey).HasMaxLength(NameLengthMax);
        keys.HasIndex(key => key.RowHash).IsUnique();

        var scopes = Add<HhsScope>(model);
        scopes.Property(scope => scope.Family).HasMaxLength(NameLengthMax);
        scopes.Property(scope => scope.Scope).HasMaxLength(NameLengthMax);
        scopes.Property(scope => scope.FeedCursor).HasMaxLength(CursorLengthMax);
        scopes.Property(scope => scope.PauseReason).HasMaxLength(ReasonLengthMax);
        scopes.HasIndex(scope => scope.FamilyId);
    }

    /// <summary>Returns a hostile text in a form that any database stores: without NULs and lone surrogates, and cut to a column's length.</summary>
    public static string Fit(string text, int lengthMax) => string.Concat(text[..Math.Min(text.Length, lengthMax)].Replace('\0', '\uFFFD').EnumerateRunes());

    private static EntityTypeBuilder<T> Add<T>(ModelBuilder model) where T : class
    {
        var entity = model.Entity<T>().HasChangeTrackingStrategy(ChangeTrackingStrategy.Snapshot);
        entity.HasKey(nameof(HhsKey.Id));
        foreach (var member in typeof(T).GetProperties()) Reset(entity.Property(member.Name).ValueGeneratedNever().Metadata);
        return entity;
    }

    // Undoes the app's settings for all properties of a type, such as a maximum length for all texts.
    private static void Reset(IMutableProperty property)
    {
        var type = Nullable.GetUnderlyingType(property.ClrType) ?? property.ClrType;
        // The app's way of storing a Guid is kept, because its database may need that.
        if (type == typeof(Guid)) return;
        property.SetColumnType(null);
        property.SetMaxLength(null);
        property.SetPrecision(null);
        property.SetIsFixedLength(null);
        property.SetIsUnicode(null);
        property.IsConcurrencyToken = false;
        property.SetProviderClrType(null);
        property.SetValueConverter(type == typeof(DateTime) ? UtcConverter : null);
    }

    public const int NameLengthMax = 128;
    public const int UserIdLengthMax = 256;
    public const int ReasonLengthMax = 400;
    private const int CursorLengthMax = 200;

    private static readonly ValueConverter<DateTime, DateTime> UtcConverter = new(
        time => DateTime.SpecifyKind(time, DateTimeKind.Utc),
        time => DateTime.SpecifyKind(time, DateTimeKind.Utc));
}
