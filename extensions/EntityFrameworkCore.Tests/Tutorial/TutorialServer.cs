using System.Security.Claims;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Tutorial;

/// <summary>The server of docs/start/efcore-tutorial.md, with the routes of docs/rows/restore.md.</summary>
internal static class TutorialServer
{
    public static async Task<WebApplication> StartAsync(params string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddDbContext<CareDb>(options => options.UseSqlite(builder.Configuration.GetConnectionString("Care")));
        builder.Services.AddAuthorization().AddAuthentication().AddBearerToken();

        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddRows<CareDb, int>("carers", rows =>
        {
            // A carer reads the names of the clients that she visits.
            rows.Table(db => from v in db.Visits join c in db.Clients on v.ClientId equals c.Id select Row.For(v.CarerId, c), c => new { c.Name });

            // She reads her own visits, adds new ones, and edits two of their columns.
            rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => new { v.ClientId, v.Start, v.Status, v.Notes })
                .CanAdd(carer => new Visit { CarerId = carer }, v => new { v.ClientId, v.Start })
                .CanEdit(v => new { v.Notes, v.Status })
                .Check(change => change.Before is { Status: Status.Completed } ? "This visit is completed." : null);

            // She reads and adds the tasks of those visits.
            rows.Table(db => from v in db.Visits join t in db.Tasks on v.Id equals t.VisitId select Row.For(v.CarerId, t), t => new { t.VisitId, t.Text })
                .CanAdd(_ => new VisitTask(), t => new { t.VisitId, t.Text });
        });
        builder.Services.AddHealthChecks().AddHhsRows();
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();

        var app = builder.Build();
        app.MapHhs("/sync", (ClaimsPrincipal user, string name) =>
            name == $"carers/{user.FindFirstValue(ClaimTypes.NameIdentifier)}" ? Access.Write : Access.None).RequireAuthorization();
        app.MapPost("/login", (Login login) => app.Configuration["DemoPassword"] is { Length: > 0 } password && login.Password == password
            ? Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, login.User)], "Demo")), authenticationScheme: "BearerToken")
            : Results.Unauthorized());
        app.MapGet("/restore", (RowSync sync) => sync.RestoreReportAsync()).RequireAuthorization(policy => policy.RequireRole("admin"));
        app.MapPost("/restore/resume", (RowSync sync) => sync.ResumeAsync()).RequireAuthorization(policy => policy.RequireRole("admin"));
        await app.StartAsync();
        return app;
    }

    internal sealed record Login(string User, string Password);
}
