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
        RequireNoScaffoldedCopy(model.Model);
    }

    /// <summary>Returns a hostile text in a form that any database stores: without NULs and lone surrogates, and cut to a column's length.</summary>
    public static string Fit(string text, int lengthMax) => string.Concat(text[..Math.Min(text.Length, lengthMax)].Replace('\0', '\uFFFD').EnumerateRunes());

    // EF Core's own message would name one table and one class twice each.
    private static void RequireNoScaffoldedCopy(IMutableModel model)
    {
        var tables = Types.Select(type => TableOf(model.FindEntityType(type)!)).ToList();
        if (model.GetEntityTypes().FirstOrDefault(entity => !Types.Contains(entity.ClrType) && tables.Contains(TableOf(entity))) is not { } copy) return;
        throw new InvalidOperationException($"{copy.Name} is mapped to the package's table {copy.GetTableName()}, probably by scaffolding. Remove the classes "
            + "for HhsWrite, HhsKey and HhsScope from your context, or scaffold only your own tables, with --table.");

        static (string?, string?) TableOf(IMutableEntityType entity) => (entity.GetTableName(), entity.GetSchema());
    }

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

    public static readonly Type[] Types = [typeof(HhsWrite), typeof(HhsKey), typeof(HhsScope)];

    public const int NameLengthMax = 128;
    public const int UserIdLengthMax = 256;
    public const int ReasonLengthMax = 400;
    private const int CursorLengthMax = 200;

    private static readonly ValueConverter<DateTime, DateTime> UtcConverter = new(
        time => DateTime.SpecifyKind(time, DateTimeKind.Utc),
        time => DateTime.SpecifyKind(time, DateTimeKind.Utc));
}
