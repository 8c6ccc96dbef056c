using Hhs.EntityFrameworkCore.Tests.Mapping;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Keys;

public sealed class KeyTypeTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), Trait("Category", "Long")]
    public async Task A_row_is_found_by_the_one_spelling_of_its_key_whatever_its_type(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var db = database.Open<KeyDb>();
        await db.Database.EnsureCreatedAsync();
        db.AddRange(Samples.Select(sample => sample.NewRow()));
        await db.SaveChangesAsync();
        db.ChangeTracker.Clear();
        var services = new ServiceCollection().AddDbContext<KeyDb>(database.Configure);
        services.AddHhs(_ => { }).AddRows<KeyDb, byte>("keys", rows => Array.ForEach(Samples, sample => sample.Declare(rows)));
        await using var app = services.BuildServiceProvider();
        var family = app.GetRequiredService<RowFamily>();

        foreach (var (table, sample) in family.Tables.Zip(Samples))
        {
            var row = Assert.Single(await table.Queries.ReadAsync(db, ["1"], default));
            var (key, item) = Assert.Single(await RowItems.CreateAsync(family.Keys, db, [row], default));
            Assert.Equal(sample.Id, row.Id.Replace("Z", "", StringComparison.Ordinal));
            Assert.Equal(row.Id, item["id"]!.ToString());
            Assert.Equal(row.Id, await family.Keys.IdOfAsync(db, table, "1", key, default));
            Assert.NotNull(await table.Queries.FindAsync(db, "1", row.Id, default));
            foreach (string other in (string[])[$"0{row.Id}", $"{row.Id}0", $"{row.Id} ", row.Id.EndsWith('Z') ? sample.Id : $"{row.Id}Z", "99", "\0"])
                Assert.Null(await table.Queries.FindAsync(db, "1", other, default));
        }
    }

    internal sealed class KeyDb(DbContextOptions<KeyDb> options) : DbContext(options)
    {
        protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
        {
            if (Database.IsMySql()) MySqlModel.AddConversions(configurationBuilder);
            configurationBuilder.Properties<byte[]>().HaveMaxLength(16);
        }

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            foreach (var sample in Samples) sample.Configure(modelBuilder);
            modelBuilder.AddRowTables();
        }
    }

    internal sealed record Keyed<TFirst, TSecond>(TFirst First, TSecond Second, byte Scope);

    private sealed record Sample(string Id, Func<object> NewRow, Action<ModelBuilder> Configure, Action<RowsBuilder<KeyDb, byte>> Declare);

    private static Sample Single<T>(T key, string id) => Of(key, 0, id, ["First"]);

    private static Sample Pair<TFirst, TSecond>(TFirst first, TSecond second, string id) => Of(first, second, id, ["First", "Second"]);

    private static Sample Of<TFirst, TSecond>(TFirst first, TSecond second, string id, string[] key)
    {
        string name = $"{typeof(TFirst).Name}{typeof(TSecond).Name}".Replace("[]", "s", StringComparison.Ordinal);
        return new(id, () => new Keyed<TFirst, TSecond>(first, second, 1), Configure, rows =>
            rows.Table(db => db.Set<Keyed<TFirst, TSecond>>().Select(row => Row.For(row.Scope, row)), row => new { row.First, row.Second }, name));

        void Configure(ModelBuilder model)
        {
            var entity = model.Entity<Keyed<TFirst, TSecond>>().ToTable(name);
            entity.HasKey(key);
            entity.Property(row => row.First).ValueGeneratedNever();
        }
    }

    private static readonly Sample[] Samples =
    [
        Single(sbyte.MinValue, "-128"),
        Single(ulong.MaxValue, "18446744073709551615"),
        Single(1.50m, "1.5"),
        Single(new byte[] { 251, 0 }, "+wA="),
        Single(new DateTime(2027, 1, 4, 9, 0, 0, 500, DateTimeKind.Utc), "2027-01-04T09:00:00.5"),
        Pair(new DateOnly(2027, 1, 4), new TimeOnly(9, 30), "2027-01-04,09:30:00"),
        Pair(new DateTimeOffset(2027, 1, 4, 9, 0, 0, TimeSpan.Zero), TimeSpan.FromHours(2), "2027-01-04T09:00:00+00:00,02:00:00"),
        Pair(Kind.Tool, ushort.MaxValue, "1,65535"),
        Pair(true, ',', @"true,\,"),
        Pair(@"a,\", Guid.AllBitsSet, $@"a\,\\,{Guid.AllBitsSet}"),
    ];
}
