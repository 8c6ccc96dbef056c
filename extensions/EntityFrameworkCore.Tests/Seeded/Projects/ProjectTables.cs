namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The projects of <see cref="JobsDb"/>. They have natural keys, and deferrable foreign keys refer to them. An owner gets all their memos.</summary>
/// <remarks>
/// Each worker is the guest of some projects of <see cref="Stranger"/>, who has no device. A guest may edit and delete those projects.
/// But the stranger's memos keep a single write from deleting their project, or from changing its slug. So a worker can never get one of them.
/// </remarks>
internal static class ProjectTables
{
    public static void Declare(RowsBuilder<JobsDb, int> rows)
    {
        rows.Table(
                db => db.Projects.Select(p => Row.For(p.OwnerId, p)).Concat(db.Projects.Select(p => Row.For(p.GuestId, p))),
                p => new { p.ParentId, p.Slug, p.Name })
            .CanAdd(worker => new Project { OwnerId = worker, GuestId = worker }, p => new { p.Id, p.Name })
            .CanEdit(p => new { p.ParentId, p.Slug })
            .CanDelete();
        rows.Table(
                db => db.Memos.Select(m => Row.For(m.AuthorId, m)).Concat(db.Memos.Select(m => Row.For(m.Project!.OwnerId, m))),
                m => new { m.ProjectId, m.Name })
            .CanAdd(worker => new Memo { AuthorId = worker }, m => m.Name)
            .CanEdit(m => m.ProjectId)
            .CanDelete();
    }

    public static void AddTo(ModelBuilder model)
    {
        model.Entity<Project>().HasIndex(project => project.Slug).IsUnique();
        model.Entity<Project>().HasOne<Project>().WithMany().HasForeignKey(project => project.ParentId).OnDelete(DeleteBehavior.Cascade);
        model.Entity<Memo>().HasOne(memo => memo.Project).WithMany().OnDelete(DeleteBehavior.ClientNoAction);
    }

    /// <summary>Makes the memos' foreign keys deferrable, which EF Core cannot declare, and adds the stranger's rows.</summary>
    public static async Task FillAsync(JobsDb db)
    {
        // SQLite defers a key only if it is so initially.
        var (id, initially) = db.Database.IsSqlite() ? ("integer primary key autoincrement", "deferred") : ("serial primary key", "immediate");
        string memos = $"""
            drop table "Memos";
            create table "Memos" ("Id" {id}, "AuthorId" integer not null, "Name" text not null,
                "ProjectId" text references "Projects" ("Id") deferrable initially {initially},
                "Slug" text references "Projects" ("Slug") deferrable initially deferred)
            """;
        await db.Database.ExecuteSqlRawAsync(memos);
        foreach (int guest in (int[])[1, 2])
        {
            db.AddRange(Of("top", guest), Of("child", guest, parent: $"top{guest}"), Of("keyed", guest), Of("slugged", guest), Of(Free, guest));
            await db.SaveChangesAsync();
            foreach (string code in (string[])[$"child{guest}", $"keyed{guest}"]) db.Add(new Memo { AuthorId = Stranger, ProjectId = code, Name = code });
            db.Add(new Memo { AuthorId = Stranger, Slug = $"slugged{guest}", Name = $"slugged{guest}" });
            await db.SaveChangesAsync();
        }

        static Project Of(string name, int guest, string? parent = null) =>
            new() { Id = name + guest, Slug = name + guest, Name = name + guest, ParentId = parent, OwnerId = Stranger, GuestId = guest };
    }

    public const int Stranger = 3;

    /// <summary>Begins the key of a project without memos.</summary>
    public const string Free = "free";
}

internal sealed class Project
{
    public string Id { get; set; } = null!;
    public string? ParentId { get; set; }
    public int OwnerId { get; set; }
    public int GuestId { get; set; }
    public string Slug { get; set; } = "";
    public string Name { get; set; } = "";
}

/// <summary>A memo of the stranger has the name of its project, to which it refers either by the key or by the slug.</summary>
internal sealed class Memo
{
    public int Id { get; set; }
    public int AuthorId { get; set; }
    public string? ProjectId { get; set; }
    public Project? Project { get; set; }
    public string? Slug { get; set; }
    public string Name { get; set; } = "";
}
