using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Security.Claims;
using Hhs.EntityFrameworkCore;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.CompanyApp.Care;

/// <summary>The part of the app that syncs <see cref="CareDb"/>, and the test routes of the scenario <c>efcore</c>.</summary>
internal sealed class CareApp(IConfiguration config)
{
    private readonly ConcurrentQueue<double> _passSeconds = [];

    public void AddDatabase(IServiceCollection services)
    {
        CreateTables();
        services.AddDbContext<CareDb>(UseDatabase);
    }

    public void AddRows(HhsBuilder hhs)
    {
        hhs.Services.AddSingleton(ListenForPasses());
        hhs.AddRows<CareDb, int>("carers", rows =>
        {
            rows.CompareEvery = config.GetValue("CompareEvery", rows.CompareEvery);
            rows.Table(db => from v in db.Visits join c in db.Clients on v.ClientId equals c.Id select Row.For(v.CarerId, c), c => new { c.Name, c.Address });
            rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => new { v.ClientId, v.Start, v.Notes }).CanEdit(v => new { v.Notes });
            rows.Table(db => from v in db.Visits join t in db.Tasks on v.Id equals t.VisitId select Row.For(v.CarerId, t),
                t => new { t.VisitId, t.Text, t.Done }).CanAdd(_ => new VisitTask(), t => new { t.VisitId, t.Text, t.Done });
        });
    }

    public void Map(WebApplication app)
    {
        app.MapPost("/care/tasks", AddTaskAsync);
        app.MapGet("/care/fill/{carer}/{groups}", Fill);
        app.MapGet("/care/edit/{id}/{notes}", (CareDb db, int id, string notes) => TimeSaveAsync(db, id, visit => visit.Notes = notes));
        app.MapGet("/care/reassign/{id}/{carer}", (CareDb db, int id, int carer) => TimeSaveAsync(db, id, visit => visit.CarerId = carer));
        app.MapGet("/care/take-passes", TakePasses);
        app.MapGet("/care/plain/edit/{id}/{notes}", (int id, string notes) => WithoutPackageAsync(db => TimeSaveAsync(db, id, visit => visit.Notes = notes)));
        app.MapGet("/care/plain/read", () => WithoutPackageAsync(TimeQueriesAsync));
    }

    // The baseline of a device's addition. It does not check that the visit is the user's, as the package does.
    private static async Task<IResult> AddTaskAsync(ClaimsPrincipal user, CareDb db, VisitTask task)
    {
        if (user.Identity is not { IsAuthenticated: true }) return Results.Unauthorized();
        db.Add(task);
        await db.SaveChangesAsync();
        return Results.Ok(task);
    }

    private void Fill(int carer, int groups)
    {
        using var db = CreatePlainContext();
        db.Fill(carer, groups);
        db.Database.ExecuteSqlRaw("ANALYZE");
    }

    private static async Task<TimeSpan> TimeSaveAsync(CareDb db, int id, Action<Visit> change)
    {
        change(await db.Visits.SingleAsync(visit => visit.Id == id));
        var clock = Stopwatch.StartNew();
        await db.SaveChangesAsync();
        return clock.Elapsed;
    }

    private static async Task<TimeSpan> TimeQueriesAsync(CareDb db)
    {
        var clock = Stopwatch.StartNew();
        await (from v in db.Visits join c in db.Clients on v.ClientId equals c.Id select new { v.CarerId, c.Id, c.Name, c.Address }).ToListAsync();
        await db.Visits.Select(v => new { v.CarerId, v.Id, v.ClientId, v.Start, v.Notes }).ToListAsync();
        await (from v in db.Visits join t in db.Tasks on v.Id equals t.VisitId select new { v.CarerId, t.Id, t.VisitId, t.Text, t.Done }).ToListAsync();
        return clock.Elapsed;
    }

    private async Task<TimeSpan> WithoutPackageAsync(Func<CareDb, Task<TimeSpan>> work)
    {
        await using var db = CreatePlainContext();
        return await work(db);
    }

    private List<TimeSpan> TakePasses()
    {
        List<TimeSpan> passes = [];
        while (_passSeconds.TryDequeue(out double seconds)) passes.Add(TimeSpan.FromSeconds(seconds));
        return passes;
    }

    private MeterListener ListenForPasses()
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Name == PassDuration) self.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<double>((_, seconds, _, _) => _passSeconds.Enqueue(seconds));
        listener.Start();
        return listener;
    }

    private void CreateTables()
    {
        using var db = CreatePlainContext();
        if (!db.Database.EnsureCreated()) return;
        using var transaction = db.Database.BeginTransaction();
        for (int carer = 0; carer < config.GetValue<int>("Carers"); carer++) db.Fill(carer, config.GetValue<int>("Groups"));
        transaction.Commit();
        db.Database.ExecuteSqlRaw("ANALYZE");
    }

    // Only contexts from the app's services have the package's interceptor.
    private CareDb CreatePlainContext()
    {
        var options = new DbContextOptionsBuilder<CareDb>();
        UseDatabase(options);
        return new(options.Options);
    }

    private void UseDatabase(DbContextOptionsBuilder options)
    {
        if (config["PostgreSql"] is { } server) options.UseNpgsql(server);
        else options.UseSqlite(config["Sqlite"]);
    }

    private const string PassDuration = "hhs.rows.pass.duration";
}
