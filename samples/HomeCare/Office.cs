using Microsoft.AspNetCore.Authorization;
using Microsoft.EntityFrameworkCore;

namespace HomeCare;

/// <summary>The office's endpoints, as they were before offline work. They know nothing about devices.</summary>
internal static class Office
{
    public const string Role = "office";

    public static readonly AuthorizationPolicy Only = new AuthorizationPolicyBuilder().RequireRole(Role).Build();

    public static void MapOffice(this WebApplication app)
    {
        var office = app.MapGroup("").RequireAuthorization(Only);
        office.MapGet("/visits", (CareDb db) => db.Visits.OrderBy(v => v.Id).ToListAsync());
        office.MapPatch("/visits/{id}", EditAsync);
        office.MapDelete("/visits/{id}", (int id, CareDb db) => db.Visits.Where(v => v.Id == id).ExecuteDeleteAsync());
        office.MapPost("/import", ImportAsync);
    }

    private static async Task<IResult> EditAsync(int id, VisitEdit edit, CareDb db)
    {
        if (await db.Visits.FindAsync(id) is not { } visit) return Results.NotFound();
        visit.Start = edit.Start ?? visit.Start;
        visit.CarerId = edit.CarerId ?? visit.CarerId;
        visit.Notes = edit.Notes ?? visit.Notes;
        await db.SaveChangesAsync();
        return Results.Ok(visit);
    }

    // The nightly import, which EF Core's change tracker never sees.
    private static async Task ImportAsync(CareDb db)
    {
        await db.Database.ExecuteSqlAsync($"""update "Clients" set "Address" = upper("Address")""");
        await db.Tasks.Where(t => t.Text == "Meds").ExecuteUpdateAsync(set => set.SetProperty(t => t.Text, "Medication"));
    }

    private sealed record VisitEdit(DateTime? Start, int? CarerId, string? Notes);
}
