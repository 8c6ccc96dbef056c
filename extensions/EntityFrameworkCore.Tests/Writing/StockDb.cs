using System.ComponentModel.DataAnnotations;
using Hhs.EntityFrameworkCore.Tests.Mapping;
using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>An app whose own SaveChanges trims, validates, stamps and soft-deletes, with triggers and constraints. Only PostgreSQL heeds case.</summary>
internal sealed class StockDb(DbContextOptions<StockDb> options) : DbContext(options)
{
    public DbSet<Article> Articles => Set<Article>();

    public DbSet<Part> Parts => Set<Part>();

    /// <summary>Starts a server in which "ann" has article 1 with the part "a", and "ANN" has article 2 with the part "b".</summary>
    public static async Task<RowsServer<StockDb>> StartAsync(TestDatabase database)
    {
        await using (var db = database.Open<StockDb>())
        {
            await db.Database.EnsureCreatedAsync();
            foreach (var (owner, part) in ((string, string)[])[("ann", "a"), ("ANN", "b")])
            {
                db.Add(new Part { Id = part, Article = new() { Owner = owner, Title = "Saw" } });
                await db.SaveChangesAsync();
            }
            await db.Database.ExecuteSqlRawAsync(TriggersFor(database.Provider));
        }
        return await new RowsServer<StockDb>(database, AddRows).StartAsync();
    }

    public override Task<int> SaveChangesAsync(bool acceptAllChangesOnSuccess, CancellationToken cancellationToken = default)
    {
        foreach (var entry in ChangeTracker.Entries<Article>().Where(entry => entry.State != EntityState.Unchanged).ToList())
        {
            var article = entry.Entity;
            if (entry.State == EntityState.Deleted) (entry.State, article.IsDeleted) = (EntityState.Unchanged, true);
            if (article.Title == "invalid") throw new ValidationException("Choose another title.");
            if (article.Title == "reserved") throw new NotSupportedException("reserved");
            (article.Title, article.Stamp) = (article.Title.Trim(), article.Stamp + 1);
        }
        return base.SaveChangesAsync(acceptAllChangesOnSuccess, cancellationToken);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var article = modelBuilder.Entity<Article>().HasQueryFilter(a => !a.IsDeleted);
        article.Property(a => a.Price).HasPrecision(5, 2);
        article.Property(a => a.Unit).HasMaxLength(20).HasDefaultValue("piece");
        article.Property(a => a.Revision).HasDefaultValue(0).ValueGeneratedOnAddOrUpdate().IsConcurrencyToken();
        article.Property(a => a.Shelf).HasConversion(shelf => checked((short)shelf), shelf => shelf);
        article.Property(a => a.Supplier).HasConversion(mail => mail!.Text, text => new Mail(text));
        article.ToTable(table => table.HasCheckConstraint("positive", Database.IsMySql() ? "`Count` >= 0" : "\"Count\" >= 0"));
        modelBuilder.Entity<Label>().Property(l => l.Id).ValueGeneratedNever();
        if (Database.IsSqlite())
        {
            article.Property(a => a.Owner).UseCollation("NOCASE");
            modelBuilder.Entity<Part>().Property(p => p.Id).UseCollation("NOCASE");
        }
        modelBuilder.AddRowTables();
    }

    private static void AddRows(HhsBuilder hhs) => hhs.AddRows<StockDb, string>("stocks", rows =>
    {
        rows.CompareEvery = TimeSpan.FromHours(1);
        rows.Explain = error => error.InnerException is NotSupportedException ? "This title is reserved." : null;
        rows.Table(db => db.Articles.Select(a => Row.For(a.Owner, a)), a => new { a.Title, a.Notes, a.Count, a.Price, a.Unit, a.Shelf, a.Supplier, a.Editor })
            .CanAdd(owner => new Article { Owner = owner })
            .CanEdit(a => new { a.Title, a.Notes, a.Count, a.Price, a.Unit, a.Shelf, a.Supplier })
            .CanDelete()
            .Merge(a => a.Notes, (_, stored, written) => $"{stored}+{written}")
            .Merge(a => a.Count, (seen, stored, written) => stored + written - seen)
            .Check(async change =>
            {
                change.After?.Editor = change.User.Identity!.Name;
                return await change.Db.Articles.AnyAsync(a => a.Title == "closed", change.CancellationToken) ? "The stock is closed." : null;
            });
        rows.Table(db => db.Parts.Where(p => !p.IsHidden).Select(p => Row.For(p.Article.Owner, p)), p => new { p.ArticleId, p.IsHidden })
            .CanAdd(_ => new Part(), p => new { p.Id, p.ArticleId })
            .CanEdit(p => p.IsHidden);
        rows.Table(db => db.Set<Label>().Select(l => Row.For(l.Owner, l)), l => l.Owner).CanAdd(owner => new Label { Id = Guid.NewGuid(), Owner = owner });
    });

    private static string TriggersFor(Provider provider) => provider switch
    {
        Provider.Sqlite => SqliteTriggers,
        Provider.MySql => MySqlTriggers,
        _ => PostgresTriggers,
    };

    private const string SqliteTriggers = """
        create table Orders (Article int references Articles deferrable initially deferred);
        create trigger Revise after update of Title on Articles begin update Articles set Revision = Revision + 1 where Id = new.Id; end;
        create trigger Late after update on Articles when new.Title = 'deferred' begin insert into Orders values (-1); end;
        create trigger Stop before update on Articles when new.Title = 'raise' begin select raise(abort, 'secret'); end;
        """;

    private const string PostgresTriggers = """
        create table orders (article int references "Articles" deferrable initially deferred);
        create function revise() returns trigger language plpgsql as $$ begin
            if new."Title" = 'deferred' then insert into orders values (-1); end if;
            if new."Title" = 'raise' then raise 'secret'; end if;
            new."Revision" = old."Revision" + 1;
            return new;
        end $$;
        create trigger revise before update on "Articles" for each row execute function revise();
        """;

    // MySQL has no deferred constraints.
    private const string MySqlTriggers = """
        create table Orders (Article int, foreign key (Article) references Articles (Id));
        create trigger Revise before update on Articles for each row begin
            if new.Title = 'deferred' then insert into Orders values (-1); end if;
            if new.Title = 'raise' then signal sqlstate '45000' set message_text = 'secret'; end if;
            set new.Revision = old.Revision + 1;
        end
        """;
}

internal sealed class Article
{
    public int Id { get; set; }
    public string Owner { get; set; } = "";
    public string Title { get; set; } = "";
    [MaxLength(20)] public string? Notes { get; set; }
    public int Count { get; set; }
    public decimal Price { get; set; }
    public string? Unit { get; set; }
    public int Shelf { get; set; }
    public Mail? Supplier { get; set; }
    public string? Editor { get; set; }
    public bool IsDeleted { get; set; }
    public int Revision { get; set; }
    [ConcurrencyCheck] public int Stamp { get; set; }
}

internal sealed class Part
{
    public string Id { get; set; } = null!;
    public int ArticleId { get; set; }
    public Article Article { get; set; } = null!;
    public bool IsHidden { get; set; }
}

internal sealed class Label
{
    public Guid Id { get; set; }
    public string Owner { get; set; } = "";
}
