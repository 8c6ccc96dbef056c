using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore.Tests.Mapping;

/// <summary>Declarations that may be a mistake let the app start, with a warning.</summary>
public sealed class StartupWarningTests
{
    [Fact]
    public async Task A_column_that_can_widen_a_scope_without_a_direct_join_is_named()
    {
        (Func<AreaDb, IQueryable<Row<int, Customer>>> Query, string[] Columns)[] cases =
        [
            (db => from a in db.Areas join c in db.Customers on a.TownKey equals c.Town select Row.For(a.UserId, c), ["Town"]),
            (db => from a in db.Areas from c in db.Customers where c.Zip >= a.ZipFrom select Row.For(a.UserId, c), ["ZipFrom"]),
            (db => from a in db.Areas from c in db.Customers where a.SeesAll || c.Zip == a.UserId select Row.For(a.UserId, c), ["SeesAll"]),
            (db => from a in db.Areas join c in db.Customers on a.Region equals c.Zip where a.ZipFrom > 0 && a.SeesAll select Row.For(a.UserId, c), []),
        ];
        foreach (var (query, columns) in cases)
        {
            string[] warnings = await WarningsAsync<AreaDb>(rows =>
            {
                rows.Table(db => db.Areas.Select(a => Row.For(a.UserId, a)), a => new { a.Town, a.ZipFrom, a.SeesAll })
                    .CanEdit(a => new { a.Town, a.ZipFrom, a.SeesAll });
                rows.Table(query, c => c.Town);
            });
            Assert.Equal(columns, warnings.Select(warning => warning.Split("devices can set Area.")[1].Split(',')[0]));
        }
    }

    [Fact]
    public async Task A_context_that_ignores_its_registered_options_is_named()
    {
        string[] warnings = await WarningsAsync<OwnOptionsDb>(rows => rows.Table(db => db.Set<Customer>().Select(c => Row.For(c.Zip, c)), c => c.Town));
        Assert.Contains("OwnOptionsDb does not use its registered options", Assert.Single(warnings), StringComparison.Ordinal);
    }

    private static async Task<string[]> WarningsAsync<TDb>(Action<RowsBuilder<TDb, int>> configure) where TDb : DbContext
    {
        using var log = new ServerLog();
        var services = new ServiceCollection().AddLogging(logging => logging.AddProvider(log).AddFilter("Microsoft", LogLevel.None));
        services.AddDbContext<AreaDb>(db => db.UseSqlite()).AddDbContext<OwnOptionsDb>().AddHhs(_ => { }).AddRows("areas", configure);
        await using var provider = services.BuildServiceProvider();
        await new StartupCheck(provider.GetRequiredService<RowFamily>()).StartingAsync(default);
        return [.. log.Lines.Where(line => line.Level == LogLevel.Warning).Select(line => line.Text)];
    }

    internal sealed class AreaDb(DbContextOptions<AreaDb> options) : DbContext(options)
    {
        public DbSet<Area> Areas => Set<Area>();

        public DbSet<Customer> Customers => Set<Customer>();

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Area>().Property(a => a.TownKey).HasComputedColumnSql("lower(town)");
            modelBuilder.Entity<Area>().Property(a => a.Region).HasComputedColumnSql("UserId / 10");
            modelBuilder.AddRowTables();
        }
    }

    internal sealed class OwnOptionsDb : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseSqlite();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRowTables().Entity<Customer>();
    }

    internal sealed class Area
    {
        public int Id { get; set; }
        public int UserId { get; set; }
        public int Region { get; set; }
        public string Town { get; set; } = "";
        public string? TownKey { get; set; }
        public int ZipFrom { get; set; }
        public bool SeesAll { get; set; }
    }

    internal sealed record Customer(int Id, string Town, int Zip);
}
