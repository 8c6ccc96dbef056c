using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors;
using Hhs.Actors.Telemetry;
using Microsoft.Extensions.Logging;
using LogLevel = Akka.Event.LogLevel;

namespace Hhs.Hosting;

/// <summary>Passes the actors' log on to the host's, each line under the class that says it.</summary>
internal sealed class HostLogger : HandlerActor
{
    public HostLogger()
    {
        var loggers = Context.System.Settings.Setup.Get<Setup>().Value.Loggers;
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(e => loggers.CreateLogger(e.LogClass).Log(LevelOf(e), default, StderrLogger.Visible($"{e.Message}"), e.Cause, (text, _) => text));
    }

    /// <summary>Setup of the actor system that names the host's loggers.</summary>
    public sealed class Setup(ILoggerFactory loggers) : Akka.Actor.Setup.Setup
    {
        public ILoggerFactory Loggers => loggers;
    }

    /// <summary>The configuration of an actor system that logs so, and whose end is the host's matter. What is told is filtered by the host's log.</summary>
    public static readonly Config Config = ConfigurationFactory.ParseString(
        $"""
        akka.loggers = ["{typeof(HostLogger).AssemblyQualifiedName}"]
        akka.loglevel = DEBUG
        akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
        """);

    private static Microsoft.Extensions.Logging.LogLevel LevelOf(LogEvent e) => e.LogLevel() switch
    {
        // Akka says there how it starts and ends.
        LogLevel.InfoLevel when e.LogClass.FullName!.StartsWith("Akka.", StringComparison.Ordinal) => Microsoft.Extensions.Logging.LogLevel.Debug,
        LogLevel.DebugLevel => Microsoft.Extensions.Logging.LogLevel.Debug,
        LogLevel.InfoLevel => Microsoft.Extensions.Logging.LogLevel.Information,
        LogLevel.WarningLevel => Microsoft.Extensions.Logging.LogLevel.Warning,
        _ => Microsoft.Extensions.Logging.LogLevel.Error,
    };
}
