namespace Hhs.EntityFrameworkCore.Tests.Mapping;

public sealed class RowTablesTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_database_without_migrations_gets_only_the_packages_tables_by_a_call_or_a_script(Provider provider)
    {
        using TestDatabase called = new(provider), scripted = new(provider);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(async () =>
        {
            await using var instance = called.Open<LegacyDb>();
            await instance.Database.EnsureRowTablesAsync();
        })));
        await using (var office = scripted.Open<LegacyDb>()) await office.Database.ExecuteSqlRawAsync(office.Database.GenerateRowTablesScript());

        foreach (var database in (TestDatabase[])[called, scripted])
        {
            await using var db = database.Open<LegacyDb>();
            db.AddRange(new HhsWrite(), new HhsKey(), new HhsScope());
            await db.SaveChangesAsync();
            await db.Database.EnsureRowTablesAsync();
            string script = db.Database.GenerateRowTablesScript();
            await db.Database.ExecuteSqlRawAsync(script);

            Assert.Contains("x_hhswrite", script, StringComparison.Ordinal);
            Assert.DoesNotContain("carer", script, StringComparison.OrdinalIgnoreCase);
            Assert.Equal(1, await db.Set<HhsWrite>().CountAsync());
            db.Add(new HhsKey { Id = Guid.NewGuid() });
            await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());   // The unique index exists.
        }
    }

    [Fact]
    public void The_script_for_SQL_Server_creates_each_table_only_if_it_is_missing()
    {
        using var db = new LegacyDb(new DbContextOptionsBuilder<LegacyDb>().UseSqlServer().Options);
        Assert.Matches(@"IF OBJECT_ID\(N'\[shop]\.\[x_hhskey]'\) IS NULL\s+BEGIN\s+CREATE TABLE [^;]+;\s+CREATE UNIQUE INDEX [^;]+;\s+END;",
            db.Database.GenerateRowTablesScript());
    }

    [Fact]
    public void A_scaffolded_copy_of_the_packages_table_is_named_with_its_remedy()
    {
        var model = new ModelBuilder();
        model.Entity<Carer>().ToTable("HhsKey");
        var error = Assert.Throws<InvalidOperationException>(model.AddRowTables);
        Assert.Contains("Carer is mapped to the package's table HhsKey, probably by scaffolding", error.Message, StringComparison.Ordinal);
    }

    /// <summary>A context with a default schema and a naming convention.</summary>
    internal sealed class LegacyDb(DbContextOptions<LegacyDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            // In MySQL, a schema is another database.
            if (!Database.IsMySql()) modelBuilder.HasDefaultSchema("shop");
            modelBuilder.Entity<Carer>().HasData(new Carer { Id = 1 });
            foreach (var entity in modelBuilder.AddRowTables().Model.GetEntityTypes())
            {
                entity.SetTableName($"x_{entity.ClrType.Name.ToLowerInvariant()}");
                foreach (var property in entity.GetProperties()) property.SetColumnName($"x_{property.Name.ToLowerInvariant()}");
            }
        }
    }
}
