namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>Boards with cards, which have a lane and labels. All users get all rows.</summary>
internal sealed class BoardDb(DbContextOptions<BoardDb> options) : DbContext(options)
{
    public DbSet<Board> Boards => Set<Board>();

    public DbSet<Card> Cards => Set<Card>();

    /// <summary>Starts a server with the boards, lanes, labels and cards 1 and 2. Both cards are in board 1 and lane 1.</summary>
    public static async Task<RowsServer<BoardDb>> StartAsync(TestDatabase database, Action<TableBuilder<BoardDb, int, Card>>? configureCards = null)
    {
        var server = await new RowsServer<BoardDb>(database, hhs => hhs.AddRows<BoardDb, int>("reps", rows =>
        {
            rows.Table(ForAll<Board>, b => new { b.Name, b.Points }).CanEdit(b => new { b.Name, b.Points });
            rows.Table(ForAll<Lane>, l => l.Id).CanDelete();
            rows.Table(ForAll<Label>, l => l.Id).CanDelete();
            var cards = rows.Table(ForAll<Card>, c => new { c.BoardId, c.LaneId, c.Status, c.Notes, c.Code, c.Price, c.Owner.Name })
                .CanAdd(_ => new Card(""), c => c.BoardId).CanEdit(c => new { c.LaneId, c.Status, c.Notes, c.Code, c.Price, c.Owner.Name }).CanDelete();
            configureCards?.Invoke(cards);
            rows.Links(ForAll<Card>, c => c.Labels).CanAdd().CanDelete();
            rows.Table(db => db.Set<Star>().Select(s => Row.For(s.RepId, s)), s => s.CardId).CanAdd(rep => new Star { RepId = rep }, s => s.CardId).CanDelete();
            rows.Table(ForAll<Booking>, b => new { b.CardId, b.LaneId, b.Hours })
                .CanAdd(_ => new Booking(), b => new { b.CardId, b.LaneId, b.Hours }).CanDelete();
        })) { ReplacesModel = true }.StartAsync();
        for (int id = 1; id <= 2; id++)
        {
            await server.SaveAsync(db => db.AddRange(new Rep(), new Board(), new Lane(), new Label()));
            await server.SaveAsync(db => db.Add(new Card("") { BoardId = 1, LaneId = 1 }));
        }
        return server;
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var card = modelBuilder.Entity<Card>();
        card.HasOne<Board>().WithMany().HasForeignKey(c => c.BoardId);
        card.HasOne<Lane>().WithMany().HasForeignKey(c => c.LaneId).OnDelete(DeleteBehavior.SetNull);
        card.HasMany(c => c.Labels).WithMany();
        card.OwnsOne(c => c.Owner);
        var star = modelBuilder.Entity<Star>();
        star.HasOne<Card>().WithMany().HasForeignKey(s => s.CardId);
        star.HasIndex(s => new { s.RepId, s.CardId }).IsUnique();
        var booking = modelBuilder.Entity<Booking>();
        booking.HasKey(b => new { b.CardId, b.LaneId });
        booking.HasOne<Card>().WithMany().HasForeignKey(b => b.CardId);
        booking.HasOne<Lane>().WithMany().HasForeignKey(b => b.LaneId);
        modelBuilder.Entity<Rep>();
        modelBuilder.AddRowTables();
    }

    private static IQueryable<Row<int, T>> ForAll<T>(BoardDb db) where T : class =>
        from rep in db.Set<Rep>() from row in db.Set<T>() select Row.For(rep.Id, row);

    internal sealed class Rep
    {
        public int Id { get; set; }
    }

    internal sealed class Board
    {
        public int Id { get; set; }
        public string? Name { get; set; }
        public int Points { get; set; }
    }

    internal sealed class Lane
    {
        public int Id { get; set; }
    }

    internal sealed class Label
    {
        public int Id { get; set; }
    }

    internal sealed class Card(string code)
    {
        public int Id { get; set; }
        public int BoardId { get; set; }
        public int? LaneId { get; set; }
        public string? Status { get; set; }
        public string? Notes { get; set; }
        public string Code { get; set; } = code.ToUpperInvariant();
        public decimal Price { get; set; }
        public DateOnly? Unsynced { get; set; }
        public Person Owner { get; set; } = new();
        public List<Label> Labels { get; set; } = [];
    }

    internal sealed class Person
    {
        public string Name { get; set; } = "";
    }

    internal sealed class Star
    {
        public int Id { get; set; }
        public int RepId { get; set; }
        public int CardId { get; set; }
    }

    internal sealed class Booking
    {
        public int CardId { get; set; }
        public int LaneId { get; set; }
        public int Hours { get; set; }
    }
}
