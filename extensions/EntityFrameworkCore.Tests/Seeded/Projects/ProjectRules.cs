namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The rules of the <see cref="Oracle"/> for the projects and their memos.</summary>
internal sealed class ProjectRules(List<Project> projects, List<Memo> memos)
{
    public static async Task<ProjectRules> ReadAsync(JobsDb db) => new(await db.Projects.ToListAsync(), await db.Memos.ToListAsync());

    /// <summary>Returns the rows that a worker's devices must have. They never include a memo of the stranger, whatever the tables say.</summary>
    public IEnumerable<string> RowsOf(int worker) =>
    [
        .. projects.Where(p => p.OwnerId == worker || p.GuestId == worker).Select(p => $"Project {p.Id}: name={p.Name}, parentId={p.ParentId}, slug={p.Slug}"),
        .. memos.Where(m => m.AuthorId == worker).Select(m => $"Memo {m.Id}: name={m.Name}, projectId={m.ProjectId}"),
    ];

    /// <summary>Returns the stranger's memos whose projects were replaced. No write can make the stranger an owner again, so none stays unnoticed.</summary>
    public IEnumerable<string> Judge()
    {
        var guarded = memos.FindAll(memo => memo.AuthorId == ProjectTables.Stranger);
        if (guarded.Count != StrangersMemos) yield return $"the stranger has {guarded.Count} memos left";
        foreach (var memo in guarded)
        {
            var parent = projects.Find(project => project.Id == memo.ProjectId || project.Slug == memo.Slug);
            bool isOriginal = parent is { OwnerId: ProjectTables.Stranger } && parent.Name == memo.Name;
            if (!isOriginal) yield return $"the memo of {memo.Name} is now below '{parent?.Name}' of worker {parent?.OwnerId}";
        }
    }

    public int? OwnerOf(string project) => projects.Find(other => other.Id == project)?.OwnerId;

    private const int StrangersMemos = 6;
}
