// Carers work offline on the tables of an existing EF Core app. Start it in this folder with: dotnet run
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.EntityFrameworkCore;
using Hhs.Hosting;
using HomeCare;
using Microsoft.EntityFrameworkCore;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddDbContext<CareDb>(options =>
{
    if (builder.Configuration.GetConnectionString("Postgres") is { } postgres) options.UseNpgsql(postgres);
    else options.UseSqlite(builder.Configuration.GetConnectionString("Sqlite"));
});
builder.Services.AddAuthorization().AddAuthentication().AddBearerToken();

// Offline work: each carer gets her own visits, with their clients and tasks.
builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddRows<CareDb, int>("carers", rows =>
{
    rows.Table(db => from v in db.Visits join c in db.Clients on v.ClientId equals c.Id select Row.For(v.CarerId, c), c => new { c.Name, c.Address });

    rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => new { v.ClientId, v.Start, v.Status, v.Notes })
        .CanAdd(carer => new Visit { CarerId = carer }, v => new { v.ClientId, v.Start })
        .CanEdit(v => new { v.Notes, v.Status })
        .Check(async change =>
        {
            if (change.Before is { Status: Status.Completed }) return "This visit is completed.";
            if (change.After is not { Status: Status.Completed } visit) return null;
            return await change.Db.Tasks.AnyAsync(t => t.VisitId == visit.Id && !t.Done) ? "Tick all tasks first." : null;
        });

    rows.Table(db => from v in db.Visits join t in db.Tasks on v.Id equals t.VisitId select Row.For(v.CarerId, t), t => new { t.VisitId, t.Text, t.Done })
        .CanAdd(_ => new VisitTask(), t => new { t.VisitId, t.Text })
        .CanEdit(t => new { t.Done });

    rows.CompareEvery = builder.Configuration.GetValue("CompareEvery", TimeSpan.FromSeconds(5));   // finds the changes of raw SQL
});

var app = builder.Build();
app.MapHhs("/sync", (ClaimsPrincipal user, string name) =>
    name == $"carers/{user.FindFirstValue(ClaimTypes.NameIdentifier)}" ? Access.Write : Access.None).RequireAuthorization();
app.MapGet("/restore", (RowSync sync) => sync.RestoreReportAsync()).RequireAuthorization(Office.Only);
app.MapPost("/restore/resume", (RowSync sync) => sync.ResumeAsync()).RequireAuthorization(Office.Only);

app.UseFileServer();
app.MapOffice();
await using (var scope = app.Services.CreateAsyncScope())
{
    var db = scope.ServiceProvider.GetRequiredService<CareDb>();
    await db.Database.EnsureCreatedAsync();
    if (app.Configuration["DemoPassword"] is { Length: > 0 } password)
    {
        app.MapDemoLogin(password);
        await Demo.FillAsync(db);
    }
}
await app.RunAsync();
